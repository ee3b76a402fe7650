package rootca

import (
	"encoding/hex"
	"fmt"
	"time"

	"rpp-node/cluster/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
)

// Cmd is about a cluster's sealed root.
type Cmd struct {
	Show    rootShowCmd    `cmd:"" help:"Show which cluster a sealed root is of, and when it ends."`
	Sign    rootSignCmd    `cmd:"" help:"Sign the voters' issuers anew."`
	Replace rootReplaceCmd `cmd:"" help:"Put a new root in place of one that ends."`
}

// rootShowCmd reads a sealed root.
type rootShowCmd struct {
	File  string `arg:"" help:"Sealed root, root.sealed of 'rpp-node init'." type:"path"`
	Check bool   `help:"Try whether the passphrase opens it, too."`
	PassphraseFlag
	JSON bool `help:"Print the answer as JSON."`
}

func (c *rootShowCmd) Help() string {
	return "Takes no passphrase, unless it is to be checked: do that once a year, before it is needed.\n\n" +
		"Examples:\n  rpp-node root show root.sealed\n  rpp-node root show root.sealed --check --passphrase-file passphrase"
}

// rootResult is what is shown of a root.
type rootResult struct {
	File      string    `json:"file"`
	Cluster   string    `json:"cluster"`
	Digest    string    `json:"digest"` // what join tokens pin
	NotBefore time.Time `json:"not_before"`
	NotAfter  time.Time `json:"not_after"`
	Opens     *bool     `json:"opens,omitempty"` // with --check
}

func rootResultOf(file string, s *identity.SealedRoot) rootResult {
	c := s.Certificate()
	digest := identity.RootDigest(c)
	return rootResult{File: file, Cluster: s.Cluster(), Digest: hex.EncodeToString(digest[:]), NotBefore: c.NotBefore.UTC(), NotAfter: c.NotAfter.UTC()}
}

func (c *rootShowCmd) Run(e *cli.Env) error {
	s, err := ReadSealedRoot(c.File)
	if err != nil {
		return err
	}
	r := rootResultOf(c.File, s)
	if c.Check {
		if _, _, err := c.Unseal(s, c.File); err != nil {
			return err
		}
		opens := true
		r.Opens = &opens
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	fmt.Fprintf(e.Out, "root of cluster %s, digest %s\nfrom %s until %s%s\n", r.Cluster, r.Digest, r.NotBefore.Format(time.DateOnly), r.NotAfter.Format(time.DateOnly), left(r.NotAfter))
	if c.Check {
		fmt.Fprintln(e.Out, "the passphrase opens it")
	}
	return nil
}

// left says how long it is until then.
func left(end time.Time) string {
	switch days := int(time.Until(end).Hours() / 24); {
	case time.Until(end) <= 0:
		return ": it has ended"
	case days < 2*365:
		return fmt.Sprintf(", in %d days", days)
	default:
		return fmt.Sprintf(", in %d years", days/365)
	}
}
