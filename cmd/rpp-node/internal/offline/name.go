package offline

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/circuit"
	"rpp-node/prover/plaintext"
)

// Name has the two readings of a command's argument: a file of its own, and the common name of a circuit's files.
// Both may exist, for example if the program that wrote the files has their name.
type Name struct {
	CircuitFiles
	Argument string
	Stem     string // the common name; the argument may also be one of the three files
	IsFile   bool   // the argument is an existing file other than those three
	HasFiles bool   // at least one of the three files exists
}

// ResolveName reads the argument of every command that takes a NAME.
func ResolveName(argument string) Name {
	n := Name{Argument: argument, Stem: argument, IsFile: cli.NamesFile(argument)}
	if stem := withoutEnding(argument); slices.Contains(CircuitFilesAt(stem).list(), argument) && (n.IsFile || !cli.NamesFile(CircuitFilesAt(argument).Circuit)) {
		n.Stem = stem
		n.IsFile = false
	}
	n.CircuitFiles = CircuitFilesAt(n.Stem)
	n.HasFiles = slices.ContainsFunc(n.list(), cli.NamesFile)
	return n
}

func withoutEnding(path string) string { return strings.TrimSuffix(path, filepath.Ext(path)) }

// meansFile chooses between the readings. If both exist, the file is meant only if it begins like an input of the
// command, and the user is then told.
func (n Name) meansFile(notes io.Writer, isInput func(head []byte) bool) bool {
	if !n.IsFile || !n.HasFiles {
		return n.IsFile
	}
	if !isStream(n.Argument) && !isInput(headOf(n.Argument)) {
		return false
	}
	fmt.Fprintf(notes, "note: using the file %s; for the circuit of the same name, pass %s\n", plaintext.Quote(n.Argument), plaintext.Quote(n.Circuit))
	return true
}

// isStream reports whether a path is anything but a regular file that can be read twice.
func isStream(path string) bool {
	_, isDescriptor := fileio.Descriptor(path)
	info, err := os.Stat(path)
	return err != nil || !info.Mode().IsRegular() || isDescriptor || path == "/dev/stdin"
}

// headOf returns the first bytes of a regular file, as far as they can be read.
func headOf(path string) []byte {
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	head, _ := io.ReadAll(io.LimitReader(f, 4<<10))
	return head
}

func beginsWitness(head []byte) bool {
	_, err := circuit.FamilyOf(head)
	return err == nil || bytes.HasPrefix(bytes.TrimSpace(head), []byte("{"))
}

func beginsDefinition(head []byte) bool { return bytes.HasPrefix(head, []byte("RPPCIRC")) }

// Definition returns the definition file that the argument stands for.
func (n Name) Definition(notes io.Writer) string {
	if n.Stem != n.Argument || !cli.NamesFile(n.Circuit) || n.meansFile(notes, beginsDefinition) {
		return n.Argument
	}
	return n.Circuit
}

// ExpandInput sets the flags that the argument of 'prove' or 'submit' stands for: --witness if the argument is a
// witness file, and otherwise --circuit, --statement and --traces. Flags on the command line keep their values.
// It returns the name for the output file without an ending, which is empty if the witness is a stream.
func ExpandInput(ctx *kong.Context, argument string) (stem string, err error) {
	n := ResolveName(argument)
	isWitness := n.meansFile(ctx.Stderr, beginsWitness)
	if cli.HasFlag(ctx, "witness") || isWitness && cli.HasFlag(ctx, "circuit") {
		return "", fmt.Errorf("unexpected argument %s: a flag already names the input", plaintext.Quote(argument))
	}
	if isWitness {
		cli.DefaultFlag(ctx, "witness", argument)
		if isStream(argument) {
			return "", nil
		}
		return withoutEnding(argument), nil
	}
	if !n.HasFiles {
		return "", fmt.Errorf("found neither the witness file %s nor the circuit file %s; check the name, or create a sample with 'rpp-node circuits sample NAME'",
			plaintext.Quote(argument), plaintext.Quote(n.Circuit))
	}
	cli.DefaultFlag(ctx, "circuit", n.Circuit)
	cli.DefaultFlag(ctx, "statement", n.Statement)
	cli.DefaultFlag(ctx, "traces", n.Traces)
	return n.Stem, nil
}
