package capability

import (
	"rpp-node/prover/air"
	"rpp-node/prover/system"
)

// Operations bounds the length of a table's compiled programs, without compiling them.
func Operations(s *system.System, table int) int64 {
	t := &s.Circuit.Tables[table]
	n := int64(len(t.Nodes) + len(t.Constraints))
	if len(t.Lookups) > 0 { // such a table has two programs, which read the challenges of all buses
		n += int64(len(t.Nodes)+2*s.Ext.D*(s.Layout.MaxWidth+len(s.Layout.BusNames))) + lookupOperations(s, t)
	}
	return n
}

// lookupOperations bounds the operations in the base field that a table's lookups add to its two
// programs. A message takes a few products in the extension, and one inverse.
func lookupOperations(s *system.System, t *air.Table) (n int64) {
	const products, inverse = 8, 64
	d := int64(s.Ext.D)
	for _, l := range t.Lookups {
		for _, message := range l.Tuples {
			n += products*2*d*d + inverse + 4*d*int64(len(message.Fields))
		}
	}
	return n
}
