package serve

import (
	"crypto/rand"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cmd/rpp-node/internal/admin"
	"rpp-node/cmd/rpp-node/internal/backups"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
)

// RecoverCmd is 'rpp-node recover', which rebuilds a cluster from a backup after the loss of a
// majority of the voters.
type RecoverCmd struct {
	nodeFlags
	Backup  string   `help:"Backup file, written by 'rpp-node cluster backup', or - for standard input." required:"" placeholder:"FILE" type:"path"`
	Root    string   `help:"The cluster's sealed root: the root.sealed file from 'rpp-node init'." required:"" placeholder:"FILE" type:"path"`
	ChainID *uint64  `name:"chain-id" help:"ID of the blockchain that the cluster's proofs are bound to. It is needed only for an older backup without jobs." placeholder:"N"`
	Floor   *float64 `name:"security-floor" help:"Minimum proven bits of security for jobs. Default: the value in the backup, or 100 if an older backup has none." placeholder:"100"`

	KeepOperator bool `help:"Keep the operators whose keys are in the lost voters' data directories, because copies of those identities are in use elsewhere. Anyone who has such a directory can then administer the cluster."`

	Survivor     []string `help:"Data directory of a stopped voter of the cluster. Unfinished jobs continue with its witnesses, and it supplies the proofs that the backup lacks. It is only read. Repeat the flag for several voters." placeholder:"DIR" type:"path" sep:"none"`
	DiscardLater bool     `help:"Recover even if a survivor has jobs, proofs or circuits that the backup lacks. The recovered cluster loses them."`
	Drill        bool     `help:"Make an isolated copy, to test a backup while the real cluster runs. The copy has a new root and none of the members, so no user or worker of the real cluster can connect to it."`

	backups.CheckFlags
	admin.PassphraseFlag
	JSON bool `help:"Print the result as JSON."`
}

func (c *RecoverCmd) Help() string {
	return "Use this command only if a majority of the voters is lost for good, or with --drill. If you can still start a " +
		"majority, do that instead. If a voter survives, stop it, write its data with 'rpp-node cluster backup " +
		"--stale', and name its directory with --survivor.\n\nThe command creates a voter in the data directory. This voter continues the " +
		"same cluster, with the same name, root CA, members, keys and jobs. The workers, validators and operators " +
		"in the backup can connect again, including any that were removed after the backup was made. The lost " +
		"voters, the operators in their data directories, and members that joined after the backup, cannot connect. " +
		"Erase or isolate the lost voters, because a majority of them would form a second cluster.\n\n" +
		"The command first checks the whole backup, as 'rpp-node cluster verify-backup' does. It needs no other node. If it " +
		"is interrupted, run it again.\n\nThe command lists the jobs that it cannot recover: unfinished jobs " +
		"whose witness no survivor has, and jobs whose released proof is not in the backup. To have them proved again, submit them " +
		"again with the same witness and idempotency key.\n\nExamples:\n  rpp-node recover --backup cluster.backup " +
		"--root root.sealed --passphrase-file passphrase --data a --name a --listen 10.0.0.1:7400\n" +
		"  rpp-node recover --backup last.backup --survivor old --root root.sealed --data a --name a --listen 10.0.0.1:7400\n" +
		"  rpp-node recover --drill --backup cluster.backup --root root.sealed --data drill --name drill --listen 127.0.0.1:7500"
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

	Drill     bool          `json:"drill"`
	Continued []backups.Job `json:"continued"` // unfinished jobs that the cluster proves
	backups.Extension

	// The operators in the lost voters' data directories.
	OperatorsRemoved []string `json:"operators_removed"`
	OperatorsKept    []string `json:"operators_kept"`

	backups.Findings
}

// lostJob is a job that has to be submitted again.
type lostJob struct {
	backups.Job
	Lost string `json:"lost"` // witness or proof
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
	sealed, err := admin.ReadSealedRoot(c.Root)
	if err != nil {
		return fmt.Errorf("--root: %w", err)
	}
	f, err := c.Open(e, c.Backup)
	if err != nil {
		return fmt.Errorf("--backup: %w", err)
	}
	defer f.Close()
	root, _, err := c.Unseal(sealed, c.Root)
	if err != nil {
		return err
	}
	r := recoverResult{Cluster: root.Cluster(), Node: k.Node.Name, Data: k.Node.Data, Operator: datadir.OperatorDir(k.Node.Data), Drill: c.Drill}
	got, err := bootstrap.Recover(bootstrap.Recovery{
		Founding: bootstrap.Founding{Config: k, Disk: identity.OS, Now: time.Now, Rand: rand.Reader},
		Root:     root, Backup: f.File, Check: f.Options, KeepOperators: c.KeepOperator, ChainID: c.ChainID, Log: slog.New(slog.DiscardHandler),
		SecurityFloor: c.Floor, Survivors: c.Survivor, DiscardLater: c.DiscardLater, Drill: c.Drill,
		Keep: func(recovered config.Config) (err error) {
			r.Config, err = c.keep(recovered, identity.OS)
			return err
		},
	})
	f.Notes.Clear()
	if err != nil {
		return err
	}
	r.Findings = backups.FindingsOf(got.Backup)
	r.Warn(e.Err)
	warnOfSurvivors(e.Err, got)
	if !c.Drill {
		c.warnOfOperators(e.Err, got)
	}
	if !got.RootChecked {
		fmt.Fprintln(e.Err, "warning: this backup does not record its root, so only the cluster's name was compared. "+
			"If former members are refused with C101, the root belongs to another cluster: recover again with the right one.")
	}
	r.take(got, c.KeepOperator && !c.Drill)
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	return r.print(e.Out, c.runCommand("start", r.Data))
}

// warnOfOperators says what the operator must still do about the operators of the lost voters.
func (c *RecoverCmd) warnOfOperators(w io.Writer, got *bootstrap.Recovered) {
	others := slices.DeleteFunc(slices.Clone(got.Members), func(m *fsm.Member) bool { return m.Role != fsm.RoleOperator })
	if !got.OperatorsKnown && len(others) > 0 {
		_ = output.Line(w, 0, "warning: this backup does not record which operators had their keys on the lost voters. Remove "+
			"each of these operators that you do not use, with 'rpp-node cluster remove': %s", strings.Join(namesOf(others), ", "))
	}
	for _, m := range got.Operators {
		if !c.KeepOperator && slices.Contains(got.Approvers, m.ID) {
			_ = output.Line(w, 0, "warning: the removed operator %s was an approver. If too few approvers remain, request a new list "+
				"with 'rpp-node cluster dual-control on', and approve it with --root.", m.Name)
		}
	}
}

func namesOf(members []*fsm.Member) []string {
	names := []string{}
	for _, m := range members {
		names = append(names, m.Name)
	}
	return names
}

func warnOfSurvivors(w io.Writer, got *bootstrap.Recovered) {
	for _, reason := range got.Unreadable {
		_ = output.Line(w, 0, "warning: cannot read all files of %v", reason)
	}
	for _, v := range got.Later {
		_ = output.Line(w, 0, "warning: the survivor %s is newer than the backup, so the recovered cluster lacks %s, %s and %s of it. To keep them, "+
			"run 'rpp-node cluster backup --stale -o last.backup --data %s', and recover from that file into an empty directory.",
			v.Dir, output.Count(v.Jobs, "job"), output.Count(v.Proofs, "proof"), output.Count(v.Circuits, "registered circuit"), cli.ShellQuote(v.Dir))
	}
}

// take copies the outcome of the recovery.
func (r *recoverResult) take(got *bootstrap.Recovered, keepOperators bool) {
	r.ChainID, r.Backup, r.Jobs, r.Proofs = got.ChainID, time.UnixMilli(got.TakenMS).UTC(), got.Jobs, got.Proofs
	r.Removed, r.Members, r.Lost = namesOf(got.Removed), namesOf(got.Members), []lostJob{}
	r.OperatorsRemoved, r.OperatorsKept = namesOf(got.Operators), []string{}
	if keepOperators {
		r.OperatorsRemoved, r.OperatorsKept = r.OperatorsKept, r.OperatorsRemoved
	}
	add := func(jobs []*fsm.Job, what string) {
		for _, j := range jobs {
			r.Lost = append(r.Lost, lostJob{backups.JobOf(j), what})
		}
	}
	add(got.Unfinished, "witness")
	add(got.MissingProof, "proof")
	r.Continued, r.Extension = backups.JobsOf(got.Continued), backups.ExtensionOf(got.Extension)
}

func (r *recoverResult) print(w io.Writer, next string) error {
	fmt.Fprintf(w, "recovered cluster %s, chain %d, as of %s: %s, %s\n", r.Cluster, r.ChainID, r.Backup.Format(time.RFC3339), output.Count(r.Jobs, "job"), output.Count(r.Proofs, "proof"))
	fmt.Fprintf(w, "its voter is %s, and the identity of its new operator is in %s\n", r.Node, r.Operator)
	r.printMembers(w)
	r.Extension.Print(w)
	if n := len(r.Continued); n > 0 {
		fmt.Fprintf(w, "%s %s\n", output.Count(n, "unfinished job"), output.Agree(n, "continues", "continue"))
	}
	if len(r.Lost) > 0 {
		fmt.Fprintf(w, "lost jobs, which stay failed until they are submitted again: %d\n", len(r.Lost))
		t := output.NewTable(w, "JOB", "FAMILY", "LOST", "TENANT", "KEY")
		for _, l := range r.Lost {
			t.Row(l.ID, l.Family, l.Lost, strings.Join(l.Tenants, ","), strings.Join(l.Keys, ","))
		}
		if err := t.Flush(); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintf(w, "next: %s\n", next)
	return err
}

func (r *recoverResult) printMembers(w io.Writer) {
	if r.Drill {
		fmt.Fprintln(w, "this is an isolated copy with its own root: no member of the real cluster can connect to it")
		return
	}
	fmt.Fprintf(w, "voters removed permanently: %s\n", strings.Join(r.Removed, ", "))
	if len(r.OperatorsRemoved) > 0 {
		fmt.Fprintf(w, "operators removed with them: %s\n", strings.Join(r.OperatorsRemoved, ", "))
	}
	if len(r.OperatorsKept) > 0 {
		fmt.Fprintf(w, "their data directories still give access as: %s\n", strings.Join(r.OperatorsKept, ", "))
	}
	fmt.Fprintln(w, "erase or isolate the lost voters: a majority of them would form a second cluster")
	if len(r.Members) > 0 {
		fmt.Fprintf(w, "still members: %s\n", strings.Join(r.Members, ", "))
	}
}
