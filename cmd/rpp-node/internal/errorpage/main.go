// Command errorpage writes docs/errors.md, the reference of exit codes and error codes. 'go generate'
// runs it in the folder of package exit.
//
// The codes come from the packages that define them. The meaning of a cluster's code is the comment
// on its constant in cluster/fault; the other codes are described in descriptions.go. A code without
// a description is an error.
package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/system/verifier"
)

func main() {
	const root = "../../../.."
	text, err := page(root)
	if err == nil {
		err = os.WriteFile(filepath.Join(root, "docs", "errors.md"), []byte(text), 0o644)
	}
	if err != nil {
		log.Fatal(err)
	}
}

const introduction = `# Errors

<!-- Generated from cmd/rpp-node/internal/exit and cluster/fault by 'make generate'. Do not edit. -->

A command that fails prints a line of the form ~rpp-node: CODE: message~ to standard error. Messages may
change between versions. Codes do not change and are never reused, so scripts should compare codes.

## Exit codes

| exit code | meaning | remedy |
|---|---|---|
| %d | The command succeeded. | |
| %d | A proof or a witness was rejected, or a check failed. | Do not use the rejected input. Look up the error code below. |
| %d | The usage, the configuration or an input file is wrong, or you lack permission. | Correct the mistake. Retrying does not help. |
| %d | The node did not start. | Run ~rpp-node preflight~. |
| %d | The command failed while it ran, for example without a quorum or under overload. | Look up the error code below. Retrying may help. |
| %d | A health check found the node or the cluster degraded. | Read the printed reasons; see the [runbook](runbook.md). |
| %d | A health check found the node or the cluster unhealthy. | Read the printed reasons; see the [runbook](runbook.md). |

The health checks are ~rpp-node validator health~ and ~rpp-node status --wait-healthy~.
`

const programHeading = `
## Errors of the program (E)

The program reports these errors itself, without asking a cluster.

| code | exit code | meaning | remedy |
|---|---|---|---|
`

const clusterHeading = `
## Errors of a cluster (C)

The [API](api.md) returns these codes too, and its page lists their HTTP and gRPC statuses. If one of
these errors prevents a node from starting, the exit code is 3.

| code | exit code | meaning | remedy |
|---|---|---|---|
`

const rejectionHeading = `
## Rejected proofs (J and V)

A J code means that a proof file does not match what was requested. A V code means that the proof itself
is invalid for the circuit and the statement. The exit code is 1.

Do not use a rejected proof. Check that you have the right key, circuit and statement, and that the file
was transferred as binary data. Then fetch or create the proof again. If a cluster released the proof,
tell its operator.

| code | meaning |
|---|---|
`

// page returns the text of the reference. root is the root of the repository.
func page(root string) (string, error) {
	var b strings.Builder
	// A raw string cannot hold a backtick, so the introduction has tildes in their place.
	fmt.Fprintf(&b, strings.ReplaceAll(introduction, "~", "`"), exit.OK, exit.Rejected, exit.Usage, exit.StartUp, exit.Runtime,
		health.Degraded.ExitCode(), health.Unhealthy.ExitCode())
	err := errors.Join(writeProgramErrors(&b), writeClusterErrors(&b, root), writeRejections(&b))
	return b.String(), err
}

// sameCodes reports an error unless the descriptions cover exactly the given codes.
func sameCodes[T any](codes []string, descriptions map[string]T) (err error) {
	for _, code := range codes {
		if _, ok := descriptions[code]; !ok {
			err = errors.Join(err, fmt.Errorf("%s has no description", code))
		}
	}
	for code := range descriptions {
		if !slices.Contains(codes, code) {
			err = errors.Join(err, fmt.Errorf("%s is described, but is not a code", code))
		}
	}
	return err
}

func writeProgramErrors(b *strings.Builder) error {
	b.WriteString(programHeading)
	exits := exit.Codes()
	codes := slices.Sorted(maps.Keys(exits))
	for _, code := range codes {
		fmt.Fprintf(b, "| `%s` | %d | %s | %s |\n", code, exits[code], programErrors[code].meaning, programErrors[code].remedy)
	}
	return sameCodes(codes, programErrors)
}

func writeClusterErrors(b *strings.Builder, root string) error {
	meanings, err := clusterMeanings(filepath.Join(root, "cluster", "fault", "codes.go"))
	if err != nil {
		return err
	}
	b.WriteString(clusterHeading)
	var codes []string
	for _, c := range slices.Sorted(slices.Values(fault.Codes())) {
		f := fault.New(c, "")
		if f.Remedy == "" {
			return fmt.Errorf("%s has no remedy", c)
		}
		code, status := exit.Classify(f)
		fmt.Fprintf(b, "| `%s` | %d | %s | %s |\n", code, status, sentence(meanings[code]), sentence(f.Remedy))
		codes = append(codes, code)
	}
	return sameCodes(codes, meanings)
}

// clusterMeanings reads the comments of the form "CodeX means that ..." on string constants.
func clusterMeanings(source string) (map[string]string, error) {
	file, err := parser.ParseFile(token.NewFileSet(), source, nil, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	meanings := map[string]string{}
	for n := range ast.Preorder(file) {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || len(spec.Values) != 1 {
			continue
		}
		meaning, described := strings.CutPrefix(strings.Join(strings.Fields(spec.Doc.Text()), " "), spec.Names[0].Name+" means that ")
		if literal, ok := spec.Values[0].(*ast.BasicLit); ok && described {
			meanings[strings.Trim(literal.Value, `"`)] = meaning
		}
	}
	return meanings, nil
}

func writeRejections(b *strings.Builder) error {
	codes := []string{string(family.CodeMinVersion), string(aggregate.CodeLeaves)} // family.Codes does not list them.
	for _, c := range family.Codes() {
		codes = append(codes, string(c))
	}
	for _, c := range verifier.Codes() {
		codes = append(codes, string(c))
	}
	slices.Sort(codes)
	b.WriteString(rejectionHeading)
	for _, code := range codes {
		fmt.Fprintf(b, "| `%s` | %s |\n", code, rejections[code])
	}
	return sameCodes(codes, rejections)
}

var quotedCommand = regexp.MustCompile(`'(rpp-node [^']*)'`)

// sentence turns a phrase of an error message into a sentence in Markdown.
func sentence(phrase string) string {
	if phrase == "" {
		return ""
	}
	phrase = quotedCommand.ReplaceAllString(strings.TrimSuffix(phrase, "."), "`$1`")
	return strings.ToUpper(phrase[:1]) + phrase[1:] + "."
}
