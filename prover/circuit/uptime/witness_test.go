package uptime

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Each fault is named, with what to do.
func TestImpossibleWitness(t *testing.T) {
	v := suite.Variant(t, "hour-3")
	unreduced := gadget.Digest{3: field.Elem(math.MaxUint32)}
	for _, c := range []struct {
		name, says string
		corrupt    func(w *Witness, x *Window, h *Heartbeat)
	}{
		{"variant", `variant: the witness is for "hour"`, func(w *Witness, x *Window, h *Heartbeat) { w.Variant = "hour" }},
		{"epoch", "epoch: 745654", func(w *Witness, x *Window, h *Heartbeat) { w.Epoch = EpochLimit }},
		{"accumulator", "accumulator, timetoke: an element", func(w *Witness, x *Window, h *Heartbeat) { w.Accumulator = unreduced }},
		{"no window", "windows: 0", func(w *Witness, x *Window, h *Heartbeat) { w.Windows = nil }},
		{"two windows", "windows: 2", func(w *Witness, x *Window, h *Heartbeat) { w.Windows = append(w.Windows, *x) }},
		{"key", "windows[0].key: an element", func(w *Witness, x *Window, h *Heartbeat) { x.Key = unreduced }},
		{"place", "windows[0].place: 32768", func(w *Witness, x *Window, h *Heartbeat) { x.Place = 1 << timetoke.Depth }},
		{"no heartbeat", "windows[0].heartbeats: 0", func(w *Witness, x *Window, h *Heartbeat) { x.Heartbeats = nil }},
		{"too many heartbeats", "windows[0].heartbeats: 4", func(w *Witness, x *Window, h *Heartbeat) { x.Heartbeats = append(x.Heartbeats, *h) }},
		{"balance", "windows[0].record: timetoke: invalid record: balance: 721", func(w *Witness, x *Window, h *Heartbeat) { x.Record.Balance = timetoke.Cap + 1 }},
		{"another balance", "windows[0].path: the Merkle path does not lead", func(w *Witness, x *Window, h *Heartbeat) { x.Record.Balance ^= 1 }},
		{"path", "windows[0].path: the Merkle path does not lead", func(w *Witness, x *Window, h *Heartbeat) { x.Path[4] = unreduced }},
		{"slot", "windows[0].heartbeats[1].slot: 1440", func(w *Witness, x *Window, h *Heartbeat) { h.Slot = validator.SlotsPerEpoch }},
		{"back in time", "windows[0].heartbeats[1].time", func(w *Witness, x *Window, h *Heartbeat) { h.Time = x.Heartbeats[0].Time - 1 }},
		{"gap", "more than 900 s", func(w *Witness, x *Window, h *Heartbeat) { h.Time = x.Heartbeats[0].Time + timetoke.GapMax + 1 }},
		{"header", "heartbeats[1].header: an element", func(w *Witness, x *Window, h *Heartbeat) { h.Header = unreduced }},
		{"another header", "heartbeats[1].path: the Merkle path does not lead", func(w *Witness, x *Window, h *Heartbeat) { h.Header[0] ^= 1 }},
		{"leaf", "heartbeats[1].signature: leaf", func(w *Witness, x *Window, h *Heartbeat) { h.Signature.Leaf++ }},
		{"signature", "heartbeats[1].signature: invalid signature", func(w *Witness, x *Window, h *Heartbeat) { h.Signature.Values[2][0] ^= 1 }},
		{"no hour", "no full hour is completed", func(w *Witness, x *Window, h *Heartbeat) { x.Heartbeats = x.Heartbeats[:2] }},
	} {
		w := suite.Sample(t, v, 3, 3)
		x := &w.Windows[0]
		c.corrupt(w, x, &x.Heartbeats[1])
		suite.Impossible(t, c.name, v, w, c.says)
	}
}

func TestHonest(t *testing.T) {
	for _, v := range Variants() {
		sizes := []int{1, 2, v.Heartbeats, v.Heartbeats + 1, v.capacity() - 1, v.capacity()}
		for i, n := range sizes {
			if n > v.capacity() || n == 0 || v.capacity() > 100 && (i != 3 || testing.Short()) {
				continue
			}
			t.Run(fmt.Sprintf("%s/%d", v.Name, n), func(t *testing.T) { suite.Provable(t, v, suite.Sample(t, v, n, 3)) })
		}
	}
}

// Consecutive proofs credit the hours of one long run, and no second twice: the record
// that one leaves is the one that the next starts from.
func TestConsecutiveWindows(t *testing.T) {
	v := suite.Variant(t, "batch-2x3")
	w := suite.Sample(t, v, 3, 3)
	first := w.Windows[0]
	next, hours := first.Record.Credit(first.Heartbeats[2].Time)
	if hours == 0 || next.Proven != first.Heartbeats[2].Time {
		t.Fatalf("%d hours, proven up to %d", hours, next.Proven)
	}
	again := first
	again.Record = next
	w.Windows = append(w.Windows, again)
	if err := w.Check(v); err == nil || !strings.Contains(err.Error(), "windows[1].heartbeats[0].time") {
		t.Errorf("the same heartbeats again: %v", err)
	}
	again.Heartbeats = again.Heartbeats[2:]
	w.Windows[1] = again
	if err := w.Check(v); err == nil || !strings.Contains(err.Error(), "no full hour") {
		t.Errorf("the last heartbeat again: %v", err)
	}
}

func TestClaims(t *testing.T) {
	v := suite.Variant(t, "batch-2x3")
	w := suite.Sample(t, v, 6, 3)
	claims, err := Claims(v, w)
	if err != nil || len(claims) != 2 {
		t.Fatalf("%d claims, %v", len(claims), err)
	}
	for i, c := range claims {
		r := w.Windows[i].Record
		if c.Address != r.Address || c.Key != w.Windows[i].Key || c.Start > r.Proven || c.Start+header.Hour <= r.Proven ||
			c.End != c.Start+header.Time(c.Hours())*header.Hour || c.Hours() < 1 {
			t.Errorf("%+v for %+v", c, r)
		}
	}
	p, err := Statement(v, w)
	if err != nil || p.Windows != ClaimsDigest(v, claims) || p.Windows == ClaimsDigest(v, claims[:1]) {
		t.Errorf("windows %s, %v", p.Windows, err)
	}
}
