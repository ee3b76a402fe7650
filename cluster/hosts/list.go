package hosts

import "slices"

// Union lists the addresses of all lists in order, without repetition.
func Union(lists ...[]string) []string {
	var all List
	for _, a := range slices.Concat(lists...) {
		all.Add(a)
	}
	return all
}

// List is a list without repetition.
type List []string

func (l *List) Add(a string) {
	if a != "" && !slices.Contains(*l, a) {
		*l = append(*l, a)
	}
}
