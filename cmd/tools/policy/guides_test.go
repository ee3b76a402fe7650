package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// guides returns the README, the runbook, and the pages for users and operators.
func guides(t *testing.T) []string {
	t.Helper()
	pages := []string{"README.md", "docs/runbook.md"}
	for _, pattern := range []string{"docs/use/*.md", "docs/operate/*.md"} {
		found, err := fs.Glob(os.DirFS(repository), pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		pages = append(pages, found...)
	}
	return pages
}

// privateWords are words of the source code and the benchmarks, each with the words that a guide uses instead.
var privateWords = []struct {
	pattern *regexp.Regexp
	instead string
}{
	{regexp.MustCompile(`\b[Ss]hapes? [A-Z]\b`), "a description of the circuit"},
	{regexp.MustCompile(`(?i)\bgates?\b`), "test"},
	{regexp.MustCompile(`(?i)\b(feeds?|fed)\b`), "send the traces"},
	{regexp.MustCompile(`(?i)\bcosets?\b`), "part of the extended rows"},
	{regexp.MustCompile(`(?i)\bcrowns?\b`), "top of the Merkle tree"},
	{regexp.MustCompile(`(?i)\b(conductors?|crews?|seats?|heirs?)\b`), "coordinator, group or participant"},
	{regexp.MustCompile(`(?i)\bfences?\b`), "lease"},
	{regexp.MustCompile(`(?i)\b(doors?|bubbles?)\b`), "endpoint, or virtual time"},
}

// notProse matches code, the targets of links, and HTML tags.
var notProse = regexp.MustCompile("(?ms)^ *```.*?^ *```$|`[^`]*`|\\]\\([^)]*\\)|<img [^>]*>")

func findPrivateWords(page string) (complaints []string) {
	prose := strings.Join(strings.Fields(notProse.ReplaceAllString(page, " ")), " ")
	for _, word := range privateWords {
		for _, found := range word.pattern.FindAllString(prose, -1) {
			complaints = append(complaints, `"`+found+`" (write: `+word.instead+")")
		}
	}
	return complaints
}

func TestGuidesHaveNoPrivateWords(t *testing.T) {
	for _, name := range guides(t) {
		for _, complaint := range findPrivateWords(readPage(t, name)) {
			t.Errorf("%s uses the private word %s", name, complaint)
		}
	}
}

func TestPrivateWordsAreRecognised(t *testing.T) {
	for page, want := range map[string]int{
		"The gate proves shape\nH.":                              2,
		"A [Feed](a.md) stalls.":                                 1,
		"Run `make gate-sim`, and [aggregate](formats/feed.md).": 0,
		"```sh\nmake gate-sim\n```\nIt has the shape of a tree.": 0,
	} {
		if got := findPrivateWords(page); len(got) != want {
			t.Errorf("%q: found %v, want %d words", page, got, want)
		}
	}
}

// A guide shows its first commands or code before it explains much.
func TestGuidesOpenWithTheirMainPath(t *testing.T) {
	const wordsMax = 250
	explanations := []string{"docs/use/how-it-works.md", "docs/operate/security.md"}
	for _, name := range guides(t) {
		opening, _, _ := strings.Cut(readPage(t, name), "```")
		if words := len(strings.Fields(opening)); words > wordsMax && !slices.Contains(explanations, name) {
			t.Errorf("%s has %d words before its first commands, want at most %d; move the details further down or into docs/reference", name, words, wordsMax)
		}
	}
}

// unclosedCodeBlock returns the line on which a code block opens that the page does not close, or 0.
func unclosedCodeBlock(page string) int {
	opened := 0
	for i, line := range strings.Split(page, "\n") {
		language, isFence := strings.CutPrefix(strings.TrimSpace(line), "```")
		switch {
		case !isFence:
		case opened == 0:
			opened = i + 1
		case language == "":
			opened = 0
		default: // The next block begins.
			return opened
		}
	}
	return opened
}

// A block without its closing fence shows the following prose as code, and hides that prose from the other tests.
func TestCodeBlocksAreClosed(t *testing.T) {
	if line := unclosedCodeBlock("```\nls\n```\n```sh\nls\n\nProse.\n```go\nf()\n```\n"); line != 4 {
		t.Errorf("found the unclosed block on line %d, want 4", line)
	}
	for _, name := range manualPages(t) {
		if line := unclosedCodeBlock(readPage(t, name)); line != 0 {
			t.Errorf("%s:%d: the code block is not closed", name, line)
		}
	}
}

// Messages, alerts, comments and deployment files name pages of the manual. Each of these pages and sections exists.
func TestSourcesNameExistingPages(t *testing.T) {
	mention := regexp.MustCompile(`(?:^|[^\w/]|\.\./)(docs/[\w./-]+\.md)(?:#([\w-]+))?`)
	sections := map[string]map[string]bool{}
	err := fs.WalkDir(os.DirFS(repository), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "node_modules", "target", "testdata", "artifacts", "bin", "dist", "logs", "nightly"}, entry.Name()):
			return fs.SkipDir
		case entry.IsDir() || strings.HasSuffix(name, "_test.go"): // tests invent pages, and fail if a real page is missing
			return nil
		case !slices.Contains([]string{"", ".go", ".rs", ".tsx", ".sh", ".py", ".yaml", ".yml", ".conf", ".service", ".json"}, path.Ext(name)):
			return nil
		}
		text := readPage(t, name)
		if !strings.Contains(text, "docs/") {
			return nil
		}
		for _, m := range mention.FindAllStringSubmatch(text, -1) {
			page, anchor := m[1], m[2]
			if sections[page] == nil {
				content, err := fs.ReadFile(os.DirFS(repository), page)
				if err != nil {
					t.Errorf("%s names %s, which does not exist", name, page)
					continue
				}
				sections[page] = anchors(string(content))
			}
			if anchor != "" && !sections[page][anchor] {
				t.Errorf("%s names %s#%s, but the page has no such heading", name, page, anchor)
			}
		}
		return nil
	})
	if err != nil || len(sections) == 0 {
		t.Fatalf("the sources name %d pages: %v", len(sections), err)
	}
}
