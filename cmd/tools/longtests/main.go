// Command longtests lists the tests that 'go test -short' skips, or runs at a smaller size:
//
//	go list -f '{{.Dir}}' ./... | longtests
//
// It reads the folders of packages from standard input, and prints a line with the test's name and the
// folder for each such test. 'make test-long' runs these tests, and so completes 'make test' without repeating it.
//
// The command reads only the source of the tests. It may list a test that does not depend on -short, but it misses
// none, as long as only test files and the package testenv call testing.Short, testenv.Long and testenv.FullOnly.
package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
)

func main() {
	if err := run(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "longtests:", err)
		os.Exit(1)
	}
}

func run(in io.Reader, out io.Writer) error {
	folders := bufio.NewScanner(in)
	for folders.Scan() {
		tests, err := longTests(os.DirFS(folders.Text()))
		if err != nil {
			return fmt.Errorf("%s: %w", folders.Text(), err)
		}
		for _, test := range tests {
			fmt.Fprintln(out, test, folders.Text())
		}
	}
	return folders.Err()
}
