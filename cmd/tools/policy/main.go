// Command policy checks the project's rules that the compiler and vet do not check: which packages
// may import which, where each third-party module may be used, which imports and calls are
// forbidden in pure packages, which words a name may not contain, and which files may be at the top
// level of the repository. It prints one line for each violation. The exit code is 1 if there is a
// violation, and 2 if the repository cannot be read.
//
// rules.go lists the rules, and tree.go reads the tracked files. Each of the other files
// checks one kind of rule. TestTree runs the same checks as the command, so 'make test' finds the
// same violations.
package main

import (
	"cmp"
	"fmt"
	"os"
	"slices"
)

func main() {
	root := "."
	if len(os.Args) > 1 {
		root = os.Args[1]
	}
	t, err := loadTracked(root)
	if err != nil {
		fmt.Fprintln(os.Stderr, "policy:", err)
		os.Exit(2)
	}
	found := t.check()
	for _, v := range found {
		fmt.Println(v)
	}
	if len(found) > 0 {
		os.Exit(1)
	}
}

// A violation is one broken rule at one place. Text says what is wrong and
// what to do instead.
type violation struct {
	Path string
	Line int // 1-based; 0 when the whole file or folder is meant
	Rule string
	Text string
}

func (v violation) String() string {
	if v.Line == 0 {
		return fmt.Sprintf("%s: %s (%s)", v.Path, v.Text, v.Rule)
	}
	return fmt.Sprintf("%s:%d: %s (%s)", v.Path, v.Line, v.Text, v.Rule)
}

// check applies every rule and returns the violations in path order.
func (t *tree) check() []violation {
	found := slices.Concat(
		t.checkLayers(),
		t.checkFolderOrders(),
		t.checkUserRoots(),
		t.checkProofFormats(),
		t.checkVerifier(),
		t.checkClient(),
		t.checkParts(),
		t.checkHomes(),
		t.checkPurity(),
		t.checkExits(),
		t.checkTestOnly(),
		t.checkAssembler(),
		t.checkTopLevel(),
		t.checkPackageDocs(),
		t.checkFileLength(),
		t.checkFormat(),
		t.checkMachinePaths(),
		t.checkBuilt(),
		t.checkLinks(),
		t.checkPortable(),
		t.checkIsolation(),
		t.checkNames(),
	)
	slices.SortStableFunc(found, func(a, b violation) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Line, b.Line))
	})
	return found
}
