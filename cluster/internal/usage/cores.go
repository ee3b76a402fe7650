package usage

import (
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// MaxCores of a machine are told apart.
const MaxCores = 1024

// Machines says by their names where workers run, as far as they have said so.
type Machines map[string]*rppv1.Machine

// share is how many cores a device has alone, and while all are busy.
type share struct{ alone, together float64 }

type core struct {
	machine string
	number  int
}

// cores are those that a device computes on.
func (on Machines) cores(d *device) (list []core) {
	m := on[string(d.worker)]
	if m.GetId() == "" || !strings.HasPrefix(d.Kernels, "cpu") {
		return nil
	}
	for i := range min(8*len(m.Cores), MaxCores) {
		if m.Cores[i/8]>>(i%8)&1 != 0 {
			list = append(list, core{m.Id, i})
		}
	}
	return list
}

// divide finds the devices that take cores from each other. Each spreads its threads evenly over
// its cores, and a core that is wanted more than once is divided in proportion.
func (on Machines) divide(devices []*device) map[*device]share {
	spread := func(d *device, each func(c core, wants float64)) {
		cores := on.cores(d)
		for _, c := range cores {
			each(c, min(1, float64(d.Threads)/float64(len(cores))))
		}
	}
	wanted := map[core]float64{}
	for _, d := range devices {
		spread(d, func(c core, wants float64) { wanted[c] += wants })
	}
	shares := map[*device]share{}
	for _, d := range devices {
		var s share
		spread(d, func(c core, wants float64) { s = share{s.alone + wants, s.together + wants/max(1, wanted[c])} })
		if s.together < 0.999*s.alone { // more than rounding
			shares[d] = s
		}
	}
	return shares
}

// keeps is how much of a rate is left while all are busy. It goes by the cores that the proofs
// behind the rate have used: those that ran side by side have paid already.
func (s share) keeps(proofs sums) float64 {
	used := s.alone
	if proofs.wall > 0 {
		used = min(used, proofs.cpu/proofs.wall)
	}
	if used <= s.together {
		return 1
	}
	return s.together / used
}
