package aggregate

import (
	"slices"
	"strings"
	"sync"

	"rpp-node/prover/circuit"
)

// Unseen names the public values of some leaves that neither the record nor an items file shows. The prover has
// chosen these values, and a valid aggregate does not say that they are the values that the reader expects.
type Unseen struct {
	// Family is that of linked leaves. It is empty for the other leaves, whose family is unseen too.
	Family string `json:"family"`
	Count  uint32 `json:"count"`
	// Values has the names that the variants of the family use, or only "all" if the family is unseen.
	Values []string `json:"values"`
}

// String lists the unseen values.
func (u Unseen) String() string {
	if u.Family == "" {
		return "the family and all public values"
	}
	return strings.Join(u.Values, ", ")
}

// linkValues names the public values that the links and the two ends of a chain account for. Every value that is not
// listed here is reported as unseen.
var linkValues = map[string][]string{
	"transaction": {"chain", "before", "after"},
	"state":       {"chain", "before", "after", "height", "segment.prior", "segment.carried", "segment.last"},
	"pruning":     {"fold_in", "fold_out", "from", "to"},
	"uptime":      {"chain", "timetoke_before", "timetoke_after"},
}

var unseenValues = sync.OnceValue(func() map[string][]string {
	names := map[string][]string{}
	for _, f := range circuit.Families() {
		names[f.Name] = slices.DeleteFunc(f.ValueNames(), func(name string) bool { return slices.Contains(linkValues[f.Name], name) })
	}
	return names
})

// unseen groups the leaves of a record that are not among its confirmed items.
func (r *Record) unseen(items []Item) (list []Unseen) {
	others, shown := r.Count, map[string]uint32{}
	for _, it := range items {
		if it.Linked {
			shown[it.Family]++
		} else if it.key != nil {
			others--
		}
	}
	for i, family := range ChainFamilies() {
		others -= r.Chains[i].Count
		if n := r.Chains[i].Count - shown[family]; n > 0 {
			list = append(list, Unseen{family, n, slices.Clone(unseenValues()[family])})
		}
	}
	if others > 0 {
		list = append(list, Unseen{Count: others, Values: []string{"all"}})
	}
	return list
}
