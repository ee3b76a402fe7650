package serve

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/node"
	"rpp-node/cmd/rpp-node/internal/backup"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/rootca"
)

// RecoverCmd brings a cluster back that has lost every voter.
type RecoverCmd struct {
	nodeFlags
	Backup  string   `help:"File of 'rpp-node cluster backup'." required:"" placeholder:"FILE" type:"path"`
	Root    string   `help:"The cluster's sealed root, root.sealed of 'rpp-node init'." required:"" placeholder:"FILE" type:"path"`
	ChainID *uint64  `name:"chain-id" help:"Chain that proofs are bound to, if no job in the backup tells it." placeholder:"N"`
	Floor   *float64 `name:"security-floor" help:"Proven bits below which a job is refused, as 'init' was told." placeholder:"100"`
	rootca.PassphraseFlag
	JSON bool `help:"Print the result as JSON."`
}

func (c *RecoverCmd) Help() string {
	return "For the loss of every voter, their disks included; as long as a majority can be started, start that. Makes in DATA\n" +
		"a voter that goes on as the same cluster: with its name, root, members, keys and jobs. Workers, validators and\n" +
		"operators in the backup are let in; lost voters and later members are not. Needs no other node, and may be repeated until it ends.\n\n" +
		"What cannot come back is listed: jobs that were under way, and released proofs that the backup lacks. Submitted\n" +
		"again, with the same witness and key, they are proved again. Whoever was removed after the backup is a member again.\n\n" +
		"Example:\n" +
		"  rpp-node recover --backup cluster.backup --root root.sealed --passphrase-file passphrase --data a --name a --listen 10.0.0.1:7400"
}

// recoverResult is what the command prints.
type recoverResult struct {
	Cluster  string    `json:"cluster"`
	ChainID  uint64    `json:"chain_id"`
	Node     string    `json:"node"`
	Data     string    `json:"data"`
	Config   string    `json:"config"`
	Operator string    `json:"operator"`
	Backup   time.Time `json:"backup_of"` // by the cluster's clock
	Jobs     int       `json:"jobs"`
	Proofs   int       `json:"proofs"`
	Removed  []string  `json:"removed"`
	Members  []string  `json:"members"`
	Lost     []lostJob `json:"lost"`
}

// lostJob is a job that has to be submitted again.
type lostJob struct {
	Job     string   `json:"job"`
	Family  string   `json:"family"`
	Tenants []string `json:"tenants"`
	Keys    []string `json:"idempotency_keys"`
	Lost    string   `json:"lost"` // witness or proof
}

func (c *RecoverCmd) Run(e *cli.Env) error {
	k, err := c.load()
	if err != nil {
		return err
	}
	if c.Floor != nil {
		k.Cluster.SecurityFloor = *c.Floor
	}
	if err := k.Check(); err != nil {
		return err
	}
	if err := notMember(k.Node.Data); err != nil {
		return err
	}
	sealed, err := rootca.ReadSealedRoot(c.Root)
	if err != nil {
		return fmt.Errorf("--root: %w", err)
	}
	f, closeBackup, err := backup.Open(c.Backup)
	if err != nil {
		return fmt.Errorf("--backup: %w", err)
	}
	defer closeBackup()
	root, _, err := c.Unseal(sealed, c.Root)
	if err != nil {
		return err
	}
	r := recoverResult{Cluster: root.Cluster(), Node: k.Node.Name, Data: k.Node.Data, Operator: node.OperatorDir(k.Node.Data)}
	got, err := node.Recover(node.Recovery{
		Founding: node.Founding{Config: k, Disk: identity.OS, Now: time.Now, Rand: rand.Reader},
		Root:     root, Backup: f, ChainID: c.ChainID, Log: slog.New(slog.DiscardHandler),
		Keep: func(k config.Config) (err error) {
			r.Config, err = c.keep(k, identity.OS)
			return err
		},
	})
	if err != nil {
		return err
	}
	if !got.RootChecked {
		fmt.Fprintln(e.Err, "warning: this backup does not record its root, so only the cluster's name was compared. "+
			"If former members are refused with C101, the root belongs to another cluster: recover again with the right one.")
	}
	r.take(got)
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	return r.print(e.Out)
}

// take reads what came of it.
func (r *recoverResult) take(got *node.Recovered) {
	r.ChainID, r.Backup, r.Jobs, r.Proofs = got.ChainID, time.UnixMilli(got.TakenMS).UTC(), got.Jobs, got.Proofs
	r.Removed, r.Members, r.Lost = []string{}, []string{}, []lostJob{}
	for _, m := range got.Removed {
		r.Removed = append(r.Removed, m.Name)
	}
	for _, m := range got.Members {
		r.Members = append(r.Members, m.Name)
	}
	add := func(jobs []*fsm.Job, what string) {
		for _, j := range jobs {
			l := lostJob{Job: hex.EncodeToString(j.ID[:]), Family: j.Family, Lost: what}
			for _, s := range j.Subscriptions {
				l.Tenants, l.Keys = append(l.Tenants, s.Tenant), append(l.Keys, s.Key)
			}
			r.Lost = append(r.Lost, l)
		}
	}
	add(got.UnderWay, "witness")
	add(got.Unproved, "proof")
}

func (r *recoverResult) print(w io.Writer) error {
	fmt.Fprintf(w, "recovered cluster %s, chain %d, as of %s: %d jobs, %d proofs\n", r.Cluster, r.ChainID, r.Backup.Format(time.RFC3339), r.Jobs, r.Proofs)
	fmt.Fprintf(w, "its voter is %s, its new operator is %s\n", r.Node, r.Operator)
	fmt.Fprintf(w, "removed for good, with their disks: %s\n", strings.Join(r.Removed, ", "))
	if len(r.Members) > 0 {
		fmt.Fprintf(w, "members as before: %s\n", strings.Join(r.Members, ", "))
	}
	if len(r.Lost) > 0 {
		fmt.Fprintf(w, "lost, and failed until submitted again: %d of the jobs\n", len(r.Lost))
		t := output.NewTable(w, "JOB", "FAMILY", "LOST", "TENANT", "KEY")
		for _, l := range r.Lost {
			t.Row(l.Job, l.Family, l.Lost, strings.Join(l.Tenants, ","), strings.Join(l.Keys, ","))
		}
		if err := t.Flush(); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintf(w, "next: rpp-node start --data %s\n", cli.ShellQuote(r.Data))
	return err
}
