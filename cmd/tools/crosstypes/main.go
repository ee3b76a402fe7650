// Command crosstypes type-checks all packages and their tests for macOS on arm64, without compiling them.
// It checks neither assembly nor linking, which 'make cross' does.
package main

import (
	"fmt"
	"go/token"
	"os"
	"strings"

	"golang.org/x/tools/go/packages"

	"rpp-node/cmd/tools/internal/typecheck"
)

func main() {
	count, err := check("darwin", "./...")
	if err != nil {
		fmt.Fprintln(os.Stderr, "crosstypes: darwin/arm64:", err)
		os.Exit(1)
	}
	fmt.Printf("crosstypes target=darwin/arm64 packages=%d\n", count)
}

// check returns the number of packages and test packages that match the pattern, or the first error.
func check(system, pattern string) (int, error) {
	list, err := packages.Load(&packages.Config{
		Mode:  typecheck.LoadMode,
		Tests: true,
		Env:   append(os.Environ(), "GOOS="+system, "GOARCH=arm64", "CGO_ENABLED=0"),
	}, pattern)
	if err != nil {
		return 0, err
	}
	files := token.NewFileSet()
	for p := range packages.Postorder(list) {
		if err := typecheck.Package(files, p, strings.HasPrefix(p.PkgPath, "rpp-node/")); err != nil {
			return 0, err
		}
		p.Syntax, p.TypesInfo = nil, nil // Importers need only the types.
	}
	return len(list), nil
}
