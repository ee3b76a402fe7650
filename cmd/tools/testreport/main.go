// Command testreport turns the output of 'go test -json' back into text, and records the tests
// that were skipped. Without -v, it prints one line for each package that has tests, the output of
// failed tests, and lists of the slowest and the failed tests. With -v, it prints everything.
// For callers that hold this output back, -progress NAME prints the latest line of output to
// standard error once a minute.
//
// It appends each skipped test to the file that RPP_SKIPS names, in the format of .ci/skips.
// Its exit code does not depend on the results of the tests, so use it with 'set -o pipefail'.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"

	"rpp-node/prover/platform/testenv"
)

func main() {
	verbose := flag.Bool("v", false, "print the output of all tests")
	name := flag.String("progress", "", "print this `name` and the latest line of output to standard error once a minute")
	flag.Parse()
	if err := run(*verbose, *name, os.Getenv(testenv.SkipsVariable)); err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
		os.Exit(1)
	}
}

func run(verbose bool, progressName, skipsFile string) error {
	var out io.Writer = os.Stdout
	if progressName != "" {
		var p progress
		stop := p.start(os.Stderr, progressName)
		defer stop()
		out = io.MultiWriter(out, &p)
	}
	if skipsFile == "" {
		return report(os.Stdin, out, io.Discard, verbose)
	}
	skips, err := os.OpenFile(skipsFile, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(report(os.Stdin, out, skips, verbose), skips.Close())
}
