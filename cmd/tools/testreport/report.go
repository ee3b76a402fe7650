package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"rpp-node/prover/platform/testenv"
)

// event is one line of 'go test -json'. Test is empty if the event concerns the whole package.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // in seconds
}

// name returns the folder of the event's package, followed by its test.
func (e event) name() string {
	return strings.TrimSuffix(strings.TrimPrefix(e.Package, "rpp-node/")+"."+e.Test, ".")
}

// report reads events from in. It writes text to out, and one line for each skipped test to skips.
func report(in io.Reader, out, skips io.Writer, verbose bool) error {
	pending := map[string][]event{} // by package: the output of tests that have not passed
	var ends []event
	for lines := bufio.NewReader(in); ; {
		line, err := lines.ReadBytes('\n')
		if len(line) == 0 {
			if !errors.Is(err, io.EOF) {
				return err
			}
			break
		}
		var e event
		if json.Unmarshal(line, &e) != nil {
			e = event{Action: "build-output", Output: string(line)}
		}
		if verbose || e.Action == "build-output" {
			io.WriteString(out, e.Output)
		}
		if e.Action == "pass" || e.Action == "fail" || e.Action == "skip" {
			ends = append(ends, e)
		}
		switch {
		case e.Action == "output":
			pending[e.Package] = append(pending[e.Package], e)
		case e.Test != "" && (e.Action == "pass" || e.Action == "skip"):
			var text strings.Builder
			pending[e.Package] = slices.DeleteFunc(pending[e.Package], func(o event) bool {
				if o.Test == e.Test {
					text.WriteString(o.Output)
				}
				return o.Test == e.Test
			})
			if e.Action == "skip" {
				if _, err := io.WriteString(skips, skipLine(e, text.String())); err != nil {
					return err
				}
			}
		case e.Test == "" && (e.Action == "pass" || e.Action == "skip" || e.Action == "fail"):
			if output := pending[e.Package]; !verbose && len(output) > 0 && e.Action != "skip" { // a skipped package has no tests
				if e.Action != "fail" {
					output = output[len(output)-1:] // the line with "ok"
				}
				printOutput(out, output)
			}
			delete(pending, e.Package)
		}
	}
	if !verbose {
		for _, output := range pending { // 'go test' was interrupted
			printOutput(out, output)
		}
		printSummary(out, ends)
	}
	return nil
}

func printOutput(out io.Writer, output []event) {
	for _, e := range output {
		io.WriteString(out, e.Output)
	}
}

// logged matches the first line of a message that a test has logged.
var logged = regexp.MustCompile(`(?m)^\s+\S+\.go:\d+: (.*)$`)

// skipLine classifies a skipped test by the messages in its output. A script logs its commands after the reason.
func skipLine(e event, output string) string {
	reason := "no reason given"
	for _, message := range logged.FindAllStringSubmatch(output, -1) {
		reason = strings.Join(strings.Fields(message[1]), " ")
		if command, ok := strings.CutPrefix(reason, testenv.StepPrefix); ok {
			return "step\t" + command + "\n"
		}
		if hardware, ok := strings.CutPrefix(reason, testenv.HardwarePrefix); ok {
			return "hardware\t" + hardware + "\n"
		}
	}
	return fmt.Sprintf("missing\t%s (%s)\n", e.name(), reason)
}
