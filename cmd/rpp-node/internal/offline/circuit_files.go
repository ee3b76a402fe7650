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

	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/largecircuit"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// describeProtocol names the kind of proof that a user's circuit has.
func describeProtocol(s custom.Circuit) string {
	p := s.Scheme()
	kind := p.Kind.String()
	if p.Hides() {
		kind = "hiding " + kind
	}
	return fmt.Sprintf("%s in format %s, %s of degree %d, %s trees", kind, p.Format, p.Field, p.Degree, p.Hash)
}

// CircuitFiles names the three files of one proof.
type CircuitFiles struct{ Circuit, Statement, Traces string }

// CircuitFilesAt returns the names that the Rust crate gives to the files of one call.
func CircuitFilesAt(stem string) CircuitFiles {
	return CircuitFiles{stem + ".circuit", stem + ".statement", stem + ".traces"}
}

func (f CircuitFiles) list() []string { return []string{f.Circuit, f.Statement, f.Traces} }

// readDefinition reads a definition file.
func readDefinition(name string) (custom.Circuit, error) {
	return fileio.ReadSized(name, fileio.Format{Limit: definition.MaxBytes, Announced: usercircuit.Size}, usercircuit.Read)
}

// readAccepting reads a definition file, and accepts the weaknesses that the flags name.
func readAccepting(name string, flags *cli.WeaknessFlags) (custom.Circuit, weakness.Set, error) {
	accepted, err := flags.Accepted()
	if err != nil {
		return nil, 0, err
	}
	s, err := readDefinition(name)
	if err != nil {
		return nil, 0, err
	}
	s.Accept(accepted)
	return s, accepted, nil
}

// ReadStatement reads a statement file, and checks that it fits the circuit.
func ReadStatement(name string, s custom.Circuit) (custom.Statement, error) {
	format := fileio.Format{Limit: definition.MaxStatementBytes, Announced: s.StatementSize}
	return fileio.ReadSized(name, format, s.ReadStatement)
}

// TracesFormat describes the traces file of a statement.
func TracesFormat(st custom.Statement) fileio.Format {
	return fileio.Format{Limit: definition.MaxTracesBytes, Announced: st.TracesSize}
}

// ReadBody reads a definition, which may lack values and commitment. It leaves large preprocessed values in their file, and returns a mapping of them.
func ReadBody(name string) (s custom.Circuit, largeValues []byte, err error) {
	large, err := largecircuit.Map(name)
	if err != nil {
		return nil, nil, err
	}
	if body, values, err := usercircuit.Parts(large); err == nil {
		s, err = usercircuit.Body(body)
		return s, values, err
	}
	s, err = readDefinition(name) // It also explains what is wrong with a large file.
	return s, nil, err
}

// ReadCircuit reads a definition file, and refuses a circuit that no cluster accepts. The first result may lack
// the preprocessed values and their commitment.
func ReadCircuit(name string) (custom.Circuit, *caller.Circuit, error) {
	large, err := largecircuit.MapForCluster(name)
	if err != nil {
		return nil, nil, err
	}
	if large != nil {
		circuit, err := caller.NewLargeCircuit(large, largecircuit.Commit)
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", name, err)
		}
		return circuit.Circuit(), circuit, nil
	}
	s, err := readDefinition(name)
	if err != nil {
		return nil, nil, err
	}
	circuit, err := caller.RecalledCircuit(s, largecircuit.RememberedBody)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	return s, circuit, nil
}

// Request reads the files, and checks that they belong together. The traces are mapped, and must not be used
// after a call of free.
func (f CircuitFiles) Request() (r caller.CircuitRequest, free func(), err error) {
	s, circuit, err := ReadCircuit(f.Circuit)
	if err != nil {
		return r, nil, err
	}
	st, err := ReadStatement(f.Statement, s)
	if err != nil {
		return r, nil, registered.ForCluster(err)
	}
	file, err := fileio.OpenSized(f.Traces, TracesFormat(st))
	if err != nil {
		return r, nil, err
	}
	defer file.Close()
	r = caller.CircuitRequest{Circuit: circuit, Statement: st.Encode()}
	if err = st.CheckTraces(definition.TraceFile{Data: file, Size: file.Size}); err == nil {
		r.Traces, free, err = file.Map()
	}
	if err != nil {
		return r, nil, fmt.Errorf("%s: %w", f.Traces, err)
	}
	return r, free, nil
}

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
	_, isDescriptor := overwrite.Descriptor(path)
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
	if n.Argument == n.Circuit || !cli.NamesFile(n.Circuit) || n.meansFile(notes, beginsDefinition) {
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
