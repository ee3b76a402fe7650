// Command site builds the manual as a web site that works offline, including its search. 'make site' runs it at the
// root of the repository:
//
//	site MDBOOK FOLDER
//
// MDBOOK is the program of mdBook, which renders the pages. This command only prepares its input, so that the Markdown
// files need nothing that would disturb their readers in the repository. The table of contents comes from docs/README.md.
package main

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
)

var (
	//go:embed book.toml
	bookSettings []byte
	//go:embed site.css
	styles []byte
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: site MDBOOK FOLDER")
		os.Exit(2)
	}
	if err := build(os.DirFS("."), os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "site:", err)
		os.Exit(1)
	}
	fmt.Println("open", filepath.Join(os.Args[2], "index.html"), "in a browser")
}

// build writes the site into a folder. mdBook empties that folder, so it must be new or hold an earlier site.
func build(repository fs.FS, mdbook, folder string) error {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return err
	}
	entries, _ := os.ReadDir(folder) // a missing folder is as good as an empty folder
	_, err = os.Stat(filepath.Join(folder, ".nojekyll"))
	if len(entries) > 0 && errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s has files that are not an earlier site; name another folder", folder)
	}
	sources, err := collect(repository)
	if err != nil {
		return err
	}
	book, err := os.MkdirTemp("", "rpp-site-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(book)
	files := map[string][]byte{"book.toml": bookSettings, "site.css": styles}
	for name, content := range sources {
		files["src/"+name] = content
	}
	for name, content := range files {
		file := filepath.Join(book, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, content, 0o644); err != nil {
			return err
		}
	}
	// mdBook only warns of broken HTML, such as a placeholder <name> outside a code span, and then hides that text.
	command := exec.Command(mdbook, "build", "--dest-dir", folder, book)
	command.Env = append(os.Environ(), "MDBOOK_LOG=warn")
	complaints, err := command.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w\n%s", mdbook, err, complaints)
	}
	if len(complaints) > 0 {
		return fmt.Errorf("mdBook has warnings:\n%s", complaints)
	}
	return nil
}
