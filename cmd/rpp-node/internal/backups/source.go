package backups

import (
	"fmt"
	"io"
	"os"

	"rpp-node/cluster/node/backup"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/store/tempfile"
)

// requirements are the flags of every command that reads a backup.
type requirements struct {
	Digest string `help:"Accept the backup only if it has this digest, which 'cluster backup' printed. This detects tampering, because an attacker can also change the checksums inside the file." placeholder:"HEX" type:"id"`
	Proofs bool   `help:"Accept the backup only if it contains every released proof and every registered circuit, even those that the cluster no longer had when the backup was written."`
}

// completeness is the flag of the commands for which a backup must have the released proofs.
type completeness struct {
	WithoutProofs bool `help:"Accept a backup that was made without the released proofs."`
}

// salvageFlags are the flags of the commands that can use the intact parts of a damaged backup.
type salvageFlags struct {
	requirements
	SkipDamaged bool `help:"Accept a damaged or truncated backup if its state is intact. Use every intact proof and circuit, and list the skipped files."`
}

// CheckFlags are the flags that 'cluster restore' and 'recover' share.
type CheckFlags struct {
	salvageFlags
	completeness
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

// Open opens a backup file, or standard input if name is -, and checks the checksum of its state.
func (c *CheckFlags) Open(e *cli.Env, name string) (*Source, error) {
	return c.open(e, name, backup.Options{SkipDamaged: c.SkipDamaged, WithoutProofs: c.WithoutProofs})
}

// open adds the requirements to the options.
func (c *requirements) open(e *cli.Env, name string, o backup.Options) (_ *Source, err error) {
	f := &Source{name: name, Notes: terminal.NewNotes(e.Err)}
	source := os.Stdin
	if name != "-" {
		if source, err = os.Open(name); err != nil {
			return nil, exit.UsageError(err)
		}
		f.files = append(f.files, source)
	}
	o.Digest, o.AllProofs = c.Digest, c.Proofs
	o.Progress = progressOn(f.Notes)
	f.Options = o
	f.stopNotes = f.Notes.KeepAlive()
	if f.File, err = backup.OpenSpooling(source, f.spool); err != nil {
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
	temporary, err := tempfile.Unnamed(os.TempDir())
	if err != nil {
		return nil, fmt.Errorf(failed, err)
	}
	f.files = append(f.files, temporary)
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
