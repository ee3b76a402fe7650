package main

import "strings"

// items are the names of the list below a heading of a page, up to the next heading.
func items(page, heading string) (names []string) {
	_, text, _ := strings.Cut(page, "\n"+heading+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	for line := range strings.Lines(text) {
		if item, ok := strings.CutPrefix(line, "- `"); ok {
			name, _, _ := strings.Cut(item, "`")
			names = append(names, name)
		}
	}
	return names
}
