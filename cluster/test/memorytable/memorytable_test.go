package memorytable

import (
	"testing"

	"rpp-node/cluster/config"
)

// A node collects its garbage when a large heap has grown by an eighth, and its program takes up to 64 MiB.
func TestColumnsFitTheirMachines(t *testing.T) {
	var usual, short int64
	for _, r := range rows(t) {
		usual += r.usualBytes
		short += r.shortBytes
	}
	for machine, sum := range map[int64]int64{4 << 30: usual, 2 << 30: short} {
		if total := sum*9/8 + 64<<20; sum == 0 || total > machine {
			t.Errorf("a voter of %d GiB needs %d MiB for rows of %d MiB", machine>>30, total>>20, sum>>20)
		}
	}
}

func TestRequestBodiesOfTheDefaultConfiguration(t *testing.T) {
	bytes := int64(config.Default().Limits.Bodies)
	Check(t, "request bodies", bytes, bytes/2)
}
