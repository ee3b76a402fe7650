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

// List is a list of addresses without duplicates.
type List []string

// Add appends an address, unless it is empty or already in the list.
func (l *List) Add(a string) {
	if a != "" && !slices.Contains(*l, a) {
		*l = append(*l, a)
	}
}
