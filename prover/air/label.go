package air

import "fmt"

// TableLabel returns the words with which an error names table i, such as `table "hash"`. If another
// table has the same name, as in every batch of the Rust crate, they include the index: `table 5 ("hash")`.
func (c *Circuit) TableLabel(i int) string {
	if c.sharesName(i) {
		return fmt.Sprintf("table %d (%q)", i, c.Tables[i].Name)
	}
	return fmt.Sprintf("table %q", c.Tables[i].Name)
}

// sharesName reports whether another table has the name of table i.
func (c *Circuit) sharesName(i int) bool {
	for other := range c.Tables {
		if other != i && c.Tables[other].Name == c.Tables[i].Name {
			return true
		}
	}
	return false
}

// indexNote returns the words that precede the place of a failing row. The index cannot stand beside the name,
// because jobspec.ViolationOf parses that part of a job's stored reason.
func indexNote(sharedName bool, index int) string {
	if !sharedName {
		return ""
	}
	return fmt.Sprintf("table %d of the batch: ", index)
}
