package capacity

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cluster/load"
	"rpp-node/prover/plaintext"
)

// hypothetical says whether a kind only borrows the times of a recorded device, and so is another machine.
func (k *Kind) hypothetical() bool {
	return k.Like != "" && (given(k.Factor, 1) != 1 || len(k.Time) > 0)
}

// price is that of the kind which names a device most closely.
func (f *Fleet) price(d load.Device) (price float64) {
	closest := 0
	for _, k := range f.Kinds {
		if c := closeness(cmp.Or(k.Like, k.Name), d); c > closest && !k.hypothetical() {
			closest, price = c, k.Price
		}
	}
	return price
}

// mismatches explains which recorded devices have no price, and which kinds of the file price no device.
func (f *Fleet) mismatches(m *measured) (notes []string) {
	var unpriced []string
	for _, d := range m.devices {
		if kind := KindOf(d.Device); f.price(d.Device) == 0 && !slices.Contains(unpriced, kind) {
			unpriced = append(unpriced, kind)
		}
	}
	if len(unpriced) > 0 {
		notes = append(notes, fmt.Sprintf("The price file has no price for devices of kind %s, so their cost is left out. Add a [[kind]] with like = %s and a price.",
			strings.Join(unpriced, ", "), plaintext.Quote(unpriced[0])))
	}
	for _, k := range f.Kinds {
		name := cmp.Or(k.Like, k.Name)
		if _, found := m.named(name); !found {
			notes = append(notes, fmt.Sprintf("Kind %s of the price file matches no device: no kind, worker or device %s was recorded (kinds: %s).",
				plaintext.Quote(k.Name), plaintext.Quote(name), m.kindNames()))
		} else if k.hypothetical() && len(unpriced) > 0 {
			notes = append(notes, fmt.Sprintf("Kind %s of the price file has a factor or a manually entered time. It therefore describes another "+
				"machine, and its price applies to no recorded device.", plaintext.Quote(k.Name)))
		}
	}
	return notes
}
