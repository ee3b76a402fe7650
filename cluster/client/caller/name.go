package caller

import (
	"regexp"
	"sync"

	"rpp-node/cluster/state/fsm"
)

var plainName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[\pL\d_][\pL\d_ ./-]*$`)
})

// DefaultName names a circuit after its first table, if that name is short and plain.
func DefaultName(c *Circuit) string {
	if name := c.decoded.Tables()[0].Name; len(name) <= fsm.MaxCircuitNameBytes && plainName().MatchString(name) {
		return name
	}
	return ""
}
