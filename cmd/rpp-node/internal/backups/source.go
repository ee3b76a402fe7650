package backups

import (
	"fmt"
	"io"
	"os"

	"rpp-node/cluster/backup"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
)

// requirements are the flags of every command that reads a backup.
type requirements struct {
	Digest string `help:"Accept the backup only if it has this digest, which 'cluster backup' printed. This detects tampering, because an attacker can also change the checksums inside the file." placeholder:"HEX" type:"id"`
	Proofs bool   `help:"Accept the backup only if it contains every released proof and every registered circuit."`
}

// CheckFlags are the flags that 'cluster restore' and 'recover' share.
type CheckFlags struct {
	requirements
	SkipDamaged bool `help:"Accept a damaged or truncated backup if its state is intact. Use every intact proof and circuit, and list the skipped files."`
}

// Source is an open backup, with the options for its check.
type Source struct {
	*backup.File
	Options backup.Options
	Notes   *terminal.Notes // shows the progress

	name      string
	files     []*os.File
	stopNotes func()
}

// Open opens a backup file, or standard input if name is -, and reads its state.
func (c *CheckFlags) Open(e *cli.Env, name string) (*Source, error) {
	f, err := c.open(e, name)
	if err == nil {
		f.Options.SkipDamaged = c.SkipDamaged
	}
	return f, err
}

func (c *requirements) open(e *cli.Env, name string) (_ *Source, err error) {
	f := &Source{name: name, Notes: terminal.NewNotes(e.Err)}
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
		text := activity + " the backup: " + output.Bytes(uint64(done))
		if total > 0 {
			text += " of " + output.Bytes(uint64(total))
		}
		notes.Doing(text)
	}
}

// spool copies a pipe to a temporary file. That file has no name, so even a killed command leaves nothing behind.
func (f *Source) spool(pipe io.Reader) (*io.SectionReader, error) {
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

func (f *Source) check() (*backup.Report, error) {
	defer f.Notes.Clear()
	report, err := f.Check(f.Options)
	if err != nil {
		err = fmt.Errorf("%s: %w", f.name, err)
	}
	return report, err
}

// Close ends the display of progress, and closes the file.
func (f *Source) Close() {
	f.stopNotes()
	for _, file := range f.files {
		_ = file.Close() // Nothing that was written has to last.
	}
}
