package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/prover/definition"
	"rpp-node/prover/proving"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// sizedFile is an input whose size is known before it is read, so that it can be refused at once.
type sizedFile struct {
	io.ReaderAt
	size  int64
	close func()
}

// openSized opens a file, - being standard input. A pipe or a device is read into memory: at most
// limit bytes and one more, and only its first bytes unless they begin with the given prefix.
func openSized(name, prefix string, limit int64) (*sizedFile, error) {
	f, done := os.Stdin, func() {}
	if name != "-" {
		var err error
		if f, err = os.Open(name); err != nil {
			return nil, usageError{err}
		}
		done = func() { _ = f.Close() } // it was only read
	}
	info, err := f.Stat()
	if err == nil && info.Mode().IsRegular() {
		return &sizedFile{f, info.Size(), done}, nil
	}
	defer done()
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		return nil, usageError{fmt.Errorf("%s: is a directory, want a file", name)}
	}
	const sample = 64
	var b bytes.Buffer
	if _, err = b.ReadFrom(io.LimitReader(f, sample)); err == nil && bytes.HasPrefix(b.Bytes(), []byte(prefix)) {
		_, err = b.ReadFrom(io.LimitReader(f, limit+1-int64(b.Len())))
	}
	return &sizedFile{bytes.NewReader(b.Bytes()), int64(b.Len()), func() {}}, err
}

// circuitFilePrefix begins a definition, a statement and a traces file.
const circuitFilePrefix = "RPP"

// readSized has read decode a file, and puts the file's name before its errors.
func readSized[T any](name, prefix string, limit int64, read func(io.ReaderAt, int64) (T, error)) (result T, err error) {
	f, err := openSized(name, prefix, limit)
	if err != nil {
		return result, err
	}
	defer f.close()
	if result, err = read(f, f.size); err != nil {
		return result, fmt.Errorf("%s: %w", name, err)
	}
	return result, nil
}

func readDefinition(name string) (*system.System, error) {
	return readSized(name, circuitFilePrefix, definition.MaxBytes, definition.Read)
}

func readStatement(name string, s *system.System) (*verifier.Statement, error) {
	return readSized(name, circuitFilePrefix, definition.MaxStatementBytes, func(f io.ReaderAt, size int64) (*verifier.Statement, error) {
		return definition.ReadStatement(f, size, s)
	})
}

// fitsMachine refuses work that needs more memory than the machine or its container has.
func fitsMachine(need int64) error {
	if have := memoryTotal(); have > 0 && need > have {
		return fmt.Errorf("%w, which is all the memory of this machine; use a larger machine, or a smaller circuit", &proving.MemoryError{Need: need, Limit: have})
	}
	return nil
}

// describeProtocol names the kind of proof that a user's circuit has.
func describeProtocol(s *system.System) string {
	p := s.Protocol()
	return fmt.Sprintf("%s in format %s, %s of degree %d, %s trees", p.Kind, p.Format, s.Ext.Base.Name(), s.Ext.D, s.Hash)
}

// requireFlags is the parser's refusal of missing flags, for flags that only one form of a command needs.
func requireFlags(ctx *kong.Context, names ...string) error {
	var missing []string
	for _, f := range ctx.Flags() {
		if slices.Contains(names, f.Name) && f.Target.IsZero() {
			missing = append(missing, f.Summary())
		}
	}
	if len(missing) > 0 {
		return usageError{fmt.Errorf("missing flags: %s", strings.Join(missing, ", "))}
	}
	return nil
}

// refuseFlags refuses flags on the command line that belong to the other form of a command.
func refuseFlags(ctx *kong.Context, why string, names ...string) error {
	for _, step := range ctx.Path {
		if step.Flag != nil && !step.Resolved && slices.Contains(names, step.Flag.Name) {
			return usageError{fmt.Errorf("--%s: %s", step.Flag.Name, why)}
		}
	}
	return nil
}
