package validator

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// detailedDevices is the size of the largest proving group for which each device's steps get their own lines.
const detailedDevices = 2

func inGroup(lease *rppv1.Span) bool {
	return lease.GetName() == "conduct" || lease.GetName() == "help"
}

// hasLargeGroup reports whether more than detailedDevices have taken part in a split.
func hasLargeGroup(spans []*rppv1.Span) bool {
	devices := map[string]bool{}
	for _, s := range spans {
		if len(s.Shards) > 0 || s.Kind == "lease" && inGroup(s) {
			devices[s.Device] = true
		}
	}
	return len(devices) > detailedDevices
}

// groupStep is all that a group's devices did under one name.
type groupStep struct {
	row   *rppv1.Span
	spent map[string]int64 // microseconds by device
}

// summariseGroups has one span for each step of a group, with the time of its slowest device. Each lease gets the shards
// and bytes of its device. Shards that moved keep their own spans, and the pauses between steps are left out.
func summariseGroups(spans []*rppv1.Span) (rows []*rppv1.Span) {
	leases, steps := map[string]*rppv1.Span{}, map[string]*groupStep{}
	var all []*groupStep
	for _, s := range spans {
		if s.Kind != "step" || len(s.Shards) == 0 && !inGroup(leases[s.Device]) {
			if rows = append(rows, s); s.Kind == "lease" {
				leases[s.Device] = s
			}
			if s.Name == "conduct" {
				clear(steps)
			}
			continue
		}
		if s.Name == "coordinate" || s.Name == "unreported" {
			continue
		}
		if lease := leases[s.Device]; lease != nil && s.Name != "compare" { // A comparison repeats the shards of other devices.
			addTransfer(lease, s)
		}
		g := steps[s.Name]
		if g == nil {
			g = &groupStep{&rppv1.Span{Kind: s.Kind, Name: s.Name, StartUs: s.StartUs}, map[string]int64{}}
			steps[s.Name], all, rows = g, append(all, g), append(rows, g.row)
		}
		addTransfer(g.row, s)
		if g.spent[s.Device] += s.DurationUs; g.spent[s.Device] >= g.row.DurationUs {
			g.row.Device, g.row.DurationUs = s.Device, g.spent[s.Device]
		}
		if s.Reason != "" {
			rows = append(rows, proto.CloneOf(s))
		}
	}
	for _, g := range all {
		if len(g.spent) > 1 {
			g.row.Device, g.row.Reason = fmt.Sprintf("%d devices", len(g.spent)), "slowest: "+g.row.Device
		}
	}
	return rows
}

func addTransfer(to, s *rppv1.Span) {
	to.Shards, to.SentBytes, to.ReceivedBytes = append(to.Shards, s.Shards...), to.SentBytes+s.SentBytes, to.ReceivedBytes+s.ReceivedBytes
}

// shardRanges lists shards in order, and three or more consecutive shards as a range.
func shardRanges(shards []uint32) string {
	var words []string
	for rest := slices.Compact(slices.Sorted(slices.Values(shards))); len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n] == rest[n-1]+1 {
			n++
		}
		if n < 3 {
			words, rest = append(words, fmt.Sprint(rest[0])), rest[1:]
		} else {
			words, rest = append(words, fmt.Sprintf("%d-%d", rest[0], rest[n-1])), rest[n:]
		}
	}
	return strings.Join(words, " ")
}
