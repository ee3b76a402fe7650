package bubble

import (
	"fmt"
	"strings"
)

// describe says how the voters stand to each other, for whoever reads that they are stuck.
func (c *Cluster) describe() string {
	var out strings.Builder
	for _, v := range c.voters {
		l := v.current.Load()
		if l == nil {
			fmt.Fprintf(&out, "\n%s is down", v.name)
			continue
		}
		leader, _ := l.raft.Leader()
		contact, heard := l.raft.Contact()
		fmt.Fprintf(&out, "\n%s: %v, term %d, follows %.8s (heard %v %t), last %d, committed %d, applied %d, fault %v",
			v.name, l.raft.State(), l.raft.Term(), leader, contact, heard, l.raft.LastIndex(), l.raft.CommitIndex(), l.raft.AppliedIndex(), l.raft.Fault())
		if !c.reachable(v) {
			out.WriteString(", paused")
		}
		for _, w := range c.voters {
			if w != v && !c.net.links.Linked(v.name, w.name) {
				fmt.Fprintf(&out, ", cut from %s", w.name)
			}
		}
	}
	return out.String()
}
