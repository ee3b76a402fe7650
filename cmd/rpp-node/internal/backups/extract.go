package backups

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/store/tempfile"
)

// ExtractCmd is 'rpp-node cluster extract-backup', which lists and extracts the proofs of a backup without a cluster.
type ExtractCmd struct {
	File   string   `arg:"" help:"Backup file, written by 'cluster backup', or - for standard input." type:"path"`
	Out    string   `short:"o" help:"Directory to write the proofs to, as JOB.proof. Without this flag, the command only lists them." placeholder:"DIR" type:"path"`
	Job    []string `help:"Select the proof of this job, by its ID or its key. The first 8 digits of an ID are enough. You can repeat the flag." placeholder:"ID"`
	Key    string   `name:"idempotency-key" help:"Select the proofs that were submitted with this key." placeholder:"KEY"`
	Tenant string   `help:"Select the proofs of this tenant." placeholder:"NAME"`
	salvageFlags
	overwrite.Flag
	JSON bool `help:"Print the result as JSON."`
}

func (c *ExtractCmd) Help() string {
	return "The command needs no cluster and no identity, so it also returns proofs that the cluster has deleted. It first checks " +
		"the whole backup, as 'cluster verify-backup' does. Each file equals the file that 'rpp-node jobs fetch' writes. " +
		"With -o, the command writes every selected proof that is intact, and then exits with 2 if any other is damaged or absent.\n\n" +
		"Examples:\n  rpp-node cluster extract-backup cluster.backup --tenant acme\n" +
		"  rpp-node cluster extract-backup cluster.backup --tenant acme --idempotency-key block-7 -o proofs\n" +
		"  rpp-node cluster extract-backup damaged.backup --skip-damaged -o proofs"
}

// extractResult is what the command prints.
type extractResult struct {
	File   string        `json:"file"`
	Proofs []listedProof `json:"proofs"`
	Damage []damage      `json:"damage,omitempty"`
}

type listedProof struct {
	Job
	Released time.Time `json:"released"`
	Bytes    uint64    `json:"bytes"`
	Digest   string    `json:"digest"`
	Intact   bool      `json:"intact"`         // the backup has an undamaged copy
	File     string    `json:"file,omitempty"` // if it was extracted

	item *backup.Item
}

func (c *ExtractCmd) Run(e *cli.Env) error {
	if c.Out == "-" {
		return exit.UsageError(errors.New("--out: name a directory, because each proof gets its own file"))
	}
	f, err := c.open(e, c.File, backup.Options{SkipDamaged: c.SkipDamaged, WithoutProofs: true}) // The list shows absent proofs.
	if err != nil {
		return err
	}
	defer f.Close()
	report, err := f.check()
	if err != nil {
		return err
	}
	findings := Findings{Damage: FindingsOf(report).Damage} // The list shows which of the selected proofs are missing.
	findings.Warn(e.Err)
	r := extractResult{File: c.File, Damage: findings.Damage}
	r.Proofs, err = c.selectProofs(report)
	if err != nil {
		return err
	}
	var incomplete error
	if c.Out != "" {
		err := c.extract(f, report, r.Proofs)
		f.Notes.Clear()
		if err != nil {
			return err
		}
		incomplete = checkComplete(r.Proofs)
	}
	if c.JSON {
		return cmp.Or(output.WriteJSON(e.Out, &r), incomplete)
	}
	return cmp.Or(r.print(e.Out, c.Out), incomplete)
}

// selectProofs lists the released jobs that match every flag. It fails if a flag matches nothing.
func (c *ExtractCmd) selectProofs(report *backup.Report) ([]listedProof, error) {
	var jobs []*fsm.Job
	for j := range report.State.AllJobs() {
		if j.State == fsm.Released && c.matches(j) {
			jobs = append(jobs, j)
		}
	}
	named := map[fsm.JobID]bool{}
	for _, typed := range c.Job {
		id, err := c.findJob(jobs, typed)
		if fault.Is(err, fault.CodeNoJob) {
			return nil, withRemedy(err, listRemedy)
		} else if err != nil {
			return nil, err
		}
		named[fsm.JobID(id)] = true
	}
	if len(jobs) == 0 && (c.Key != "" || c.Tenant != "") {
		return nil, withRemedy(fault.New(fault.CodeNoJob, "no released job in the backup has that tenant and key"), listRemedy)
	}
	proofs, intact := []listedProof{}, report.IntactProofs()
	for _, j := range jobs {
		if len(named) == 0 || named[j.ID] {
			proofs = append(proofs, listedProof{
				Job: JobOf(j), Released: time.UnixMilli(j.FinishedMS).UTC(), Bytes: j.Release.ProofBytes,
				Digest: hex.EncodeToString(j.Release.ProofDigest[:]), Intact: intact[j.ID] != nil, item: intact[j.ID],
			})
		}
	}
	return proofs, nil
}

// findJob returns the ID of the only job that a value of --job names, by its ID or else by its key.
func (c *ExtractCmd) findJob(jobs []*fsm.Job, typed string) ([]byte, error) {
	hasKey := func(s fsm.Subscription) bool { return s.Key == typed && (c.Tenant == "" || s.Tenant == c.Tenant) }
	var all, withKey [][]byte
	for _, j := range jobs {
		all = append(all, j.ID[:])
		if slices.ContainsFunc(j.Subscriptions, hasKey) {
			withKey = append(withKey, j.ID[:])
		}
	}
	if digits := cli.CleanID(typed); cli.BeginsID(digits) {
		id, err := cli.CompleteID("released job", digits, all, fault.CodeNoJob)
		if !fault.Is(err, fault.CodeNoJob) || len(withKey) == 0 {
			return id, err
		}
	}
	switch len(withKey) {
	case 0:
		return nil, fault.New(fault.CodeNoJob, "no released job has the ID or the key %s", plaintext.Quote(typed))
	case 1:
		return withKey[0], nil
	}
	return nil, exit.UsageError(fmt.Errorf("--job: several jobs have the key %s; pass an ID, or --tenant", plaintext.Quote(typed)))
}

const listRemedy = "run the command without --job, --tenant and --idempotency-key to list the backup's proofs, or try another backup"

func (c *ExtractCmd) matches(j *fsm.Job) bool {
	return c.Tenant == "" && c.Key == "" || slices.ContainsFunc(j.Subscriptions, func(s fsm.Subscription) bool {
		return (c.Tenant == "" || s.Tenant == c.Tenant) && (c.Key == "" || s.Key == c.Key)
	})
}

// extract writes the intact proofs. A file is named after its job's ID, because a tenant chooses the other names.
func (c *ExtractCmd) extract(f *Source, report *backup.Report, proofs []listedProof) error {
	if err := os.MkdirAll(c.Out, 0o700); err != nil {
		return exit.UsageError(fmt.Errorf("--out: %w", err))
	}
	for i := range proofs {
		p := &proofs[i]
		if !p.Intact {
			continue
		}
		f.Notes.Doing(fmt.Sprintf("extracting proof %d of %d", i+1, len(proofs)))
		b, err := report.Read(p.item)
		if err != nil {
			return err
		}
		p.File = filepath.Join(c.Out, p.ID+".proof")
		if err := c.CheckExisting(overwrite.File{Role: "--out", Path: p.File, Kind: fileio.Kinds["proof"]}); err != nil {
			return exit.UsageError(err)
		}
		err = tempfile.Replace(p.File, 0o600, func(f *os.File) error { // It replaces a link, and does not follow it.
			_, err := f.Write(b)
			return err
		})
		if err != nil {
			return fmt.Errorf("writing %s: %w", p.File, err)
		}
	}
	return nil
}

func countIntact(proofs []listedProof) (count int) {
	for _, p := range proofs {
		if p.Intact {
			count++
		}
	}
	return count
}

func checkComplete(proofs []listedProof) error {
	lacking := len(proofs) - countIntact(proofs)
	if lacking == 0 {
		return nil
	}
	err := fault.New(fault.CodeBackup, "the backup has no intact copy of %d of the %s", lacking, output.Count(len(proofs), "selected proof"))
	return withRemedy(err, "use another backup that has these proofs")
}

func (r *extractResult) print(w io.Writer, dir string) error {
	if len(r.Proofs) == 0 {
		_, err := fmt.Fprintln(w, "the backup has no released job")
		return err
	}
	t := output.NewTable(w, "JOB", "FAMILY", "RELEASED", "SIZE", "PROOF", "TENANT", "KEY")
	for _, p := range r.Proofs {
		state := "missing"
		if p.Intact {
			state = "intact"
		}
		t.Row(p.ID, p.Family, p.Released.Format(time.RFC3339), output.Bytes(p.Bytes), state, strings.Join(p.Tenants, ","), strings.Join(p.Keys, ","))
	}
	if err := t.Flush(); err != nil || dir == "" {
		return err
	}
	return output.Line(w, 0, "wrote %s to %s", output.Count(countIntact(r.Proofs), "proof"), dir)
}
