package admin

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"rpp-node/cluster/backup"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
)

// verifyBackupCmd is 'rpp-node cluster verify-backup', which checks a backup without a cluster.
type verifyBackupCmd struct {
	File string `arg:"" help:"Backup file, written by 'cluster backup', or - for standard input." type:"path"`
	backupRequirements
	JSON bool `help:"Print the result as JSON."`
}

func (c *verifyBackupCmd) Help() string {
	return "The command needs no cluster and no identity. It checks the state and its invariants, compares every proof and " +
		"circuit with its digest in the state, and lists the files that are damaged or missing. It exits with 2 if the backup " +
		"is damaged. 'cluster restore' and 'rpp-node recover' run the same check.\n\nA backup from a pipe is first copied to a " +
		"temporary file in $TMPDIR.\n\nExamples:\n  rpp-node cluster verify-backup cluster.backup\n" +
		"  rpp-node cluster verify-backup cluster.backup --proofs --digest 5a1e... --json"
}

// verifyBackupResult is what the command prints if the state is intact.
type verifyBackupResult struct {
	File         string    `json:"file"`
	OK           bool      `json:"ok"`
	Bytes        int64     `json:"bytes"`
	Digest       string    `json:"digest"`
	Cluster      string    `json:"cluster"`
	Taken        time.Time `json:"backup_of"` // by the cluster's clock
	Jobs         int       `json:"jobs"`
	Proofs       int       `json:"proofs"`
	LeftOut      int       `json:"proofs_left_out"`
	CircuitFiles int       `json:"circuit_files"`
	BackupFindings
}

func (c *verifyBackupCmd) Run(e *cli.Env) error {
	f, err := c.open(e, c.File)
	if err != nil {
		return err
	}
	defer f.Close()
	report, refusal := f.check()
	if report == nil {
		return refusal
	}
	jobs := report.State.Counters()
	r := verifyBackupResult{
		File: c.File, OK: refusal == nil, Bytes: report.Bytes, Digest: report.Digest.String(),
		Cluster: report.State.Cluster(), Taken: time.UnixMilli(report.State.NowMS()).UTC(), Jobs: jobs.Live + jobs.Finished,
		Proofs: backup.CountProofs(report.Intact), LeftOut: report.LeftOut, BackupFindings: FindingsOf(report),
	}
	for _, item := range report.Intact {
		if len(item.Circuits) > 0 {
			r.CircuitFiles++
		}
	}
	r.Warn(e.Err)
	if c.JSON {
		return cmp.Or(refusal, output.WriteJSON(e.Out, &r))
	}
	return cmp.Or(refusal, r.print(e.Out))
}

func (r *verifyBackupResult) print(w io.Writer) error {
	_ = output.Line(w, 0, "backup of cluster %s as of %s: %s, %s, %s", r.Cluster, r.Taken.Format(time.RFC3339),
		output.Count(r.Jobs, "job"), output.Count(r.Proofs, "intact proof"), output.Count(r.CircuitFiles, "intact circuit file"))
	if r.LeftOut > 0 {
		fmt.Fprintf(w, "it leaves out %s, as a backup without --proofs does\n", output.Count(r.LeftOut, "released proof"))
	}
	if !r.OK {
		return nil
	}
	_, err := fmt.Fprintf(w, "%s is undamaged: %d bytes, digest %s\n", r.File, r.Bytes, r.Digest)
	return err
}

// backupRequirements are the flags of every command that reads a backup.
type backupRequirements struct {
	Digest string `help:"Accept the backup only if it has this digest, which 'cluster backup' printed. This detects tampering, because an attacker can also change the checksums inside the file." placeholder:"HEX"`
	Proofs bool   `help:"Accept the backup only if it contains every released proof and every registered circuit."`
}

// BackupFlags are the flags that 'cluster restore' and 'recover' share.
type BackupFlags struct {
	backupRequirements
	SkipDamaged bool `help:"Accept a damaged or truncated backup if its state is intact. Use every intact proof and circuit, and list the skipped files."`
}

// BackupFile is an open backup, with the options for its check.
type BackupFile struct {
	*backup.File
	Options backup.Options
	Notes   *terminal.Notes // shows the progress

	name      string
	files     []*os.File
	stopNotes func()
}

// OpenBackup opens a backup file, or standard input if name is -, and reads its state.
func (c *BackupFlags) OpenBackup(e *cli.Env, name string) (*BackupFile, error) {
	f, err := c.open(e, name)
	if err == nil {
		f.Options.SkipDamaged = c.SkipDamaged
	}
	return f, err
}

func (c *backupRequirements) open(e *cli.Env, name string) (_ *BackupFile, err error) {
	f := &BackupFile{name: name, Notes: terminal.NewNotes(e.Err)}
	source := os.Stdin
	if name != "-" {
		if source, err = os.Open(name); err != nil {
			return nil, exit.UsageError(err)
		}
		f.files = append(f.files, source)
	}
	f.Options = backup.Options{Digest: c.Digest, AllProofs: c.Proofs, Spool: f.spool, Progress: progressOn(f.Notes)}
	f.stopNotes = f.Notes.KeepAlive()
	if f.File, err = backup.Open(source); err != nil {
		f.Close()
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return f, nil
}

func progressOn(notes *terminal.Notes) backup.Progress {
	return func(activity string, done, total int64) {
		notes.Doing(fmt.Sprintf("%s the backup: %s of %s", activity, output.Bytes(uint64(done)), output.Bytes(uint64(total))))
	}
}

// spool copies a pipe to a temporary file. That file has no name, so even a killed command leaves nothing behind.
func (f *BackupFile) spool(pipe io.Reader) (*io.SectionReader, error) {
	const failed = "copying the backup to a temporary file in $TMPDIR: %w"
	f.Notes.Doing("copying the backup to a temporary file")
	temporary, err := os.CreateTemp("", "rpp-backup-")
	if err != nil {
		return nil, fmt.Errorf(failed, err)
	}
	f.files = append(f.files, temporary)
	if err := os.Remove(temporary.Name()); err != nil {
		return nil, fmt.Errorf(failed, err)
	}
	size, err := io.Copy(temporary, pipe)
	if err != nil {
		return nil, fmt.Errorf(failed, err)
	}
	return io.NewSectionReader(temporary, 0, size), nil
}

func (f *BackupFile) check() (*backup.Report, error) {
	defer f.Notes.Clear()
	report, err := f.Check(f.Options)
	if err != nil {
		err = fmt.Errorf("%s: %w", f.name, err)
	}
	return report, err
}

// Close ends the display of progress, and closes the file.
func (f *BackupFile) Close() {
	f.stopNotes()
	for _, file := range f.files {
		_ = file.Close() // Nothing that was written has to last.
	}
}

// BackupFindings is the part of a command's result that says what is wrong with a backup.
type BackupFindings struct {
	Damage  []backupDamage `json:"damage,omitempty"`
	Missing []missingFile  `json:"files_missing,omitempty"`
}

type backupDamage struct {
	Offset  int64  `json:"offset"`
	Problem string `json:"problem"`
}

// missingFile is a proof or a circuit's file of which a backup has no intact copy.
type missingFile struct {
	Digest    string   `json:"digest"`
	Jobs      []string `json:"jobs,omitempty"`
	Circuits  []string `json:"circuits,omitempty"`  // as TENANT/FINGERPRINT
	Histories []string `json:"histories,omitempty"` // whose head the file is, as TENANT/NAME
}

// FindingsOf returns the findings of a check.
func FindingsOf(r *backup.Report) BackupFindings {
	f := BackupFindings{Missing: missingFiles(r.Missing)}
	for _, d := range r.Damage {
		f.Damage = append(f.Damage, backupDamage(d))
	}
	return f
}

func missingFiles(items []*backup.Item) (files []missingFile) {
	for _, item := range items {
		m := missingFile{Digest: item.Digest.String()}
		for _, job := range item.Jobs {
			m.Jobs = append(m.Jobs, job.String())
		}
		for _, c := range item.Circuits {
			m.Circuits = append(m.Circuits, c.Tenant+"/"+c.Fingerprint.String())
		}
		for _, h := range item.Heads {
			m.Histories = append(m.Histories, h.Tenant+"/"+h.Name)
		}
		files = append(files, m)
	}
	return files
}

// Warn prints a warning for each finding.
func (f *BackupFindings) Warn(w io.Writer) {
	for _, d := range f.Damage {
		fmt.Fprintf(w, "warning: the backup is damaged at offset %d: %s\n", d.Offset, d.Problem)
	}
	why := "is damaged or missing"
	if len(f.Damage) == 0 {
		why = "is not in the backup"
	}
	for _, m := range f.Missing {
		if len(m.Jobs) > 0 {
			fmt.Fprintf(w, "warning: the proof of job %s %s\n", strings.Join(m.Jobs, ", "), why)
		}
		for _, circuit := range m.Circuits {
			fmt.Fprintf(w, "warning: a file of circuit %q %s\n", circuit, why)
		}
		for _, history := range m.Histories {
			fmt.Fprintf(w, "warning: the head of history %q %s, so this backup cannot restore that history\n", history, why)
		}
	}
}
