package cli

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Help, remedies, the console, the manual and the files for deployment are all in these sources.
func TestNothingShowsALongSpelling(t *testing.T) {
	var long []string
	for _, row := range longSpellings {
		long = append(long, row.long)
	}
	shown := regexp.MustCompile("(rpp-node |['\"`])(" + strings.Join(long, "|") + `)\b`)
	// A command may be a list of arguments, or a text that continues on the next line.
	joinWords := strings.NewReplacer(`", "`, " ", "\" +\n\t\t\"", "", "\n", " ")
	testFolders := []string{"test", "tests", "testdata", "gate", "node_modules", "target"}
	tree := os.DirFS("../../../..")
	for _, root := range []string{"README.md", "cluster", "cmd", "deploy", "docs", "prover/rust", "scripts"} {
		err := fs.WalkDir(tree, root, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && slices.Contains(testFolders, entry.Name()):
				return fs.SkipDir
			case !entry.Type().IsRegular(), strings.HasSuffix(name, "_test.go"), path.Ext(name) == ".png":
				return nil
			case name == "docs/CHANGELOG.md", name == "cmd/rpp-node/internal/cli/spellings.go":
				return nil
			}
			text, err := fs.ReadFile(tree, name)
			words := joinWords.Replace(string(text))
			if !slices.ContainsFunc(long, func(spelling string) bool { return strings.Contains(words, spelling) }) {
				return err // The regular expression is slow.
			}
			for _, found := range shown.FindAllStringSubmatch(words, -1) {
				t.Errorf("%s: use the short spelling of '%s'", name, found[2])
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
