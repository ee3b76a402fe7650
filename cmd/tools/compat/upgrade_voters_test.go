package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"rpp-node/cluster/test/poll"
)

// replaceFounder leaves a cluster whose only voter is a, and whose certificates all depend on a removed voter's issuer.
func (r *roll) replaceFounder(program string) {
	if err := os.WriteFile(filepath.Join(r.dir, "passphrase"), []byte("a long passphrase"), 0o600); err != nil {
		r.t.Fatal(err)
	}
	r.run(program, "init", "--data", "d", "--name", "d", "--listen", hostOf("d")+":7400", "--passphrase-file", "passphrase")
	r.editKey("d", "keep_proofs", "'365d'") // Only the founder's file gives the cluster its values.
	r.start(program, "d")
	token := strings.TrimSpace(string(r.run(program, "tokens", "create", "voter", "--data", "d")))
	r.run(program, "join", token, "--data", "a", "--name", "a", "--listen", hostOf("a")+":7400")
	r.start(program, "a")
	for _, step := range [][]string{{"transfer", "a"}, {"remove", "d"}} {
		poll.Until(r.t.Context(), r.t, step[0], poll.DefaultLimit, func() error {
			return r.command(program, "cluster", step[0], step[1], "--data", "d", "--api", hostOf("a")+":7400").Run()
		})
	}
	r.nodes["d"].Process.Kill()
	poll.Until(r.t.Context(), r.t, "a has an operator", poll.DefaultLimit, func() error {
		return r.command(program, "tokens", "list", "--data", "a", "--timeout", "5s").Run()
	})
}

// wantOneIssuerAndHistory waits until the voters of a finalised cluster share an issuer, and each voter has the
// audit records from before the upgrade was finalised. Finalising has a record only if it has raised the log's version.
func (r *roll) wantOneIssuerAndHistory(program string, raised bool) {
	records := map[string]int{"node.remove": 1, "issuer.take": 1, "cluster.finalise": 0}
	if raised {
		records["cluster.finalise"] = 1
	}
	issuer := func(voter string) []byte {
		file, _ := os.ReadFile(filepath.Join(r.dir, voter, "identity", "intermediate.crt"))
		return file
	}
	for _, voter := range []string{"a", "b", "c"} {
		poll.True(r.t, voter+" has the cluster's issuer", func() bool { return len(issuer(voter)) > 0 && bytes.Equal(issuer(voter), issuer("a")) })
		poll.Until(r.t.Context(), r.t, voter+" has the history", poll.DefaultLimit, func() error {
			log := r.run(program, "audit", "show", "--node", voter, "--last", "0", "--data", "a")
			for action, want := range records {
				if count := bytes.Count(log, []byte(action)); count != want {
					return fmt.Errorf("%d records of %s", count, action)
				}
			}
			return nil
		})
	}
}

// wantRetentionKept lets a voter with a retention of a minute lead, which must not shorten the cluster's retention.
func (r *roll) wantRetentionKept(program string) {
	r.editKey("b", "keep_proofs", "'1m'")
	r.stop("b")
	r.start(program, "b")
	r.whole(program)
	kept := regexp.MustCompile(`(?m)^store.keep_proofs +8760h0m0s .* b: 1m0s`)
	poll.Until(r.t.Context(), r.t, "the new leader keeps the retention", poll.DefaultLimit, func() error {
		if b, err := r.command(program, "cluster", "transfer", "b", "--data", "a").CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, b)
		}
		if b, err := r.command(program, "cluster", "settings", "--data", "a").CombinedOutput(); !kept.Match(b) {
			return fmt.Errorf("%v: %s", err, b)
		}
		return nil
	})
}
