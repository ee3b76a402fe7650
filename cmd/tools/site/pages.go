package main

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

const (
	indexPage    = "docs/README.md"
	settingsPage = "docs/configuration.md"
)

var (
	// linkOrCode matches a block of code, which has no groups, or a relative link, whose groups are its text and its file.
	linkOrCode = regexp.MustCompile("(?ms)^ *```.*?^ *```$" + `|\[([^\[\]]*)\]\(([^):#\s]+)(?:#[^)\s]*)?\)`)
	indexRow   = regexp.MustCompile(`(?m)^## (.+)$|^\| \[(.+?)\]\(.*`)
	title      = regexp.MustCompile(`(?m)^# (.+)$`)
	setting    = regexp.MustCompile(`(?m)^\[(\w+)\]$|^(?:# )?([a-z_]+) = `)
)

// book collects the input of mdBook. Its files have the same paths as in the repository, so that their links work unchanged.
type book struct {
	repository fs.FS
	files      map[string][]byte
	summary    strings.Builder
	linked     []string // the pages that the added pages link to
}

// collect returns the README, the pages of the index, all pages that they lead to, the pictures, and the table of contents.
func collect(repository fs.FS) (map[string][]byte, error) {
	b := &book{repository: repository, files: map[string][]byte{}}
	if err := b.add("README.md", "[Overview](%[2]s)\n"); err != nil {
		return nil, err
	}
	if err := b.add(indexPage, "[Index](%[2]s)\n"); err != nil {
		return nil, err
	}
	if err := b.addIndex(); err != nil {
		return nil, err
	}
	b.summary.WriteString("\n# Beside the code\n\n")
	for i := 0; i < len(b.linked); i++ { // add appends to the list
		if err := b.add(b.linked[i], "- [%s](%s)\n"); err != nil {
			return nil, err
		}
	}
	pictures, err := fs.Glob(repository, "docs/images/*")
	if err != nil {
		return nil, err
	}
	for _, name := range pictures {
		b.files[name], err = fs.ReadFile(repository, name)
		if err != nil {
			return nil, err
		}
	}
	b.files["SUMMARY.md"] = []byte(b.summary.String())
	return b.files, nil
}

// addIndex adds the sections of the index, and the pages in the first column of their tables. A folder's README is
// followed by the other pages of that folder.
func (b *book) addIndex() error {
	for _, row := range indexRow.FindAllStringSubmatch(string(b.files[indexPage]), -1) {
		if row[1] != "" {
			fmt.Fprintf(&b.summary, "\n# %s\n\n", row[1])
			continue
		}
		cell, _, _ := strings.Cut(row[0], " | ")
		for _, link := range linkOrCode.FindAllStringSubmatch(cell, -1) {
			name := path.Join("docs", link[2])
			if err := b.add(name, "- [%s](%s)\n"); err != nil {
				return err
			}
			if path.Base(name) != "README.md" {
				continue
			}
			siblings, err := fs.Glob(b.repository, path.Dir(name)+"/*.md")
			if err != nil {
				return err
			}
			for _, sibling := range siblings {
				if err := b.add(sibling, "  - [%s](%s)\n"); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// add adds a page once. entry is the format of its line in the table of contents, and takes the title and the path.
func (b *book) add(name, entry string) error {
	if b.files[name] != nil {
		return nil
	}
	content, err := fs.ReadFile(b.repository, name)
	if err != nil {
		return err
	}
	heading := title.FindSubmatch(content)
	if heading == nil {
		return fmt.Errorf("%s has no title", name)
	}
	fmt.Fprintf(&b.summary, entry, heading[1], name)
	page := linkOrCode.ReplaceAllStringFunc(string(content), func(text string) string { return b.convertLink(name, text) })
	if name == settingsPage {
		page = withFullNames(page)
	}
	b.files[name] = []byte(page)
	return nil
}

// convertLink keeps a link to a page or a picture. The site has no source code, so any other link becomes its text and its path.
func (b *book) convertLink(page, text string) string {
	link := linkOrCode.FindStringSubmatch(text)
	target := path.Join(path.Dir(page), link[2])
	_, err := fs.Stat(b.repository, target)
	switch {
	case link[2] == "" || err != nil || path.Dir(target) == "docs/images": // code can look like a link, as in a[i](x)
		return text
	case path.Ext(target) == ".md":
		b.linked = append(b.linked, target)
		return text
	case strings.HasSuffix(target, strings.Trim(link[1], "`")):
		return "`" + target + "`"
	}
	return link[1] + " (`" + target + "`)"
}

// withFullNames lists the settings of the page's TOML block below that block, with names such as store.keep_proofs.
// Messages and guides use these names, but the block has a key and its table on different lines, where no search finds them.
func withFullNames(page string) string {
	_, rest, _ := strings.Cut(page, "```toml\n")
	block, _, _ := strings.Cut(rest, "```\n")
	var table string
	var names []string
	for _, line := range setting.FindAllStringSubmatch(block, -1) {
		if line[1] != "" {
			table = line[1]
			continue
		}
		names = append(names, "`"+table+"."+line[2]+"`")
	}
	slices.Sort(names)
	end := block + "```\n"
	return strings.Replace(page, end, end+"\nThe full names of these settings are "+strings.Join(names, ", ")+".\n", 1)
}
