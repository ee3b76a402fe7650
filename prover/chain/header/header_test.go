package header

import (
	"errors"
	"strings"
	"testing"

	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

func TestTime(t *testing.T) {
	num := gadget.Field.FromUint
	for _, c := range []struct {
		at                Time
		day, hour, second uint64
	}{{0, 0, 0, 0}, {3599, 0, 0, 3599}, {3600, 0, 1, 0}, {86399, 0, 23, 3599}, {86400, 1, 0, 0}, {MaxTime, 65535, 23, 3599}} {
		if got := c.at.Elements(); got != [TimeLen]field.Elem{num(c.day), num(c.hour), num(c.second)} {
			t.Errorf("%d: %v", c.at, got)
		}
		if c.at.Days() != c.day || c.at.Hours() != 24*c.day+c.hour {
			t.Errorf("%d: day %d, hour %d", c.at, c.at.Days(), c.at.Hours())
		}
	}
}

// The leaf is the hash of header, chain and time, in this order.
func TestAnchorLeaf(t *testing.T) {
	num := gadget.Field.FromUint
	a := Anchor{Header: gadget.Digest{1, 2, 3, 4, 5, 6, 7, 8}, Chain: 0x4_0003_0002_0001, Time: 2*Day + 3*Hour + 4}
	elems := append(a.Header[:], num(1), num(2), num(3), num(4), num(2), num(3), num(4))
	if len(elems) != AnchorLen || a.Leaf() != gadget.Hash(gadget.Anchor, elems) {
		t.Error("another leaf")
	}
}

func TestAccumulator(t *testing.T) {
	const chain = 7
	a := NewAccumulator(chain)
	slots := []uint64{0, 5, 1<<Depth - 1}
	var anchors []Anchor
	for i, slot := range slots {
		x := Anchor{Header: gadget.Digest{field.Elem(i)}, Chain: chain, Time: Time(100 + i/2)}
		anchors = append(anchors, x)
		if i == 2 {
			for _, c := range []struct {
				says string
				slot uint64
				x    Anchor
			}{
				{"chain 8", slot, Anchor{Chain: 8, Time: 200}},
				{"the next free slot, 6", 5, x},
				{"beyond the last slot", 1 << Depth, x},
				{"time 99", slot, Anchor{Chain: chain, Time: 99}},
				{"time 5662310400", slot, Anchor{Chain: chain, Time: MaxTime + 1}},
			} {
				before := a.Root()
				if err := a.Append(c.slot, &c.x); !errors.Is(err, ErrAnchor) || !strings.Contains(err.Error(), c.says) || a.Root() != before {
					t.Errorf("%v, want an error that says %q and no change", err, c.says)
				}
			}
		}
		if err := a.Append(slot, &x); err != nil {
			t.Fatal(err)
		}
	}
	for i, slot := range slots {
		if path := a.Path(slot); len(path) != Depth || tree.RootOf(slot, anchors[i].Leaf(), path) != a.Root() {
			t.Errorf("slot %d: its anchor does not lead to the root", slot)
		}
	}
}
