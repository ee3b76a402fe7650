package usage

import (
	"math/bits"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/scheduler"
)

// MaxCores of a machine are told apart.
const MaxCores = 1024

// Machines says by their names where workers run, as far as they have said so.
type Machines map[string]*rppv1.Machine

// share is how many cores a CPU device has alone, and while all are busy. For a slot of a GPU, it is the number of
// slots that share the GPU and its threads.
type share struct {
	alone, together float64
	slots           int
}

// divide finds the devices that take cores from each other. Each spreads its threads evenly over
// its cores, and a core that is wanted more than once is divided in proportion.
func (on Machines) divide(devices []*device) map[*device]share {
	machines := map[string][]float64{} // how much of each core is wanted
	spread := func(d *device, each func(wanted *float64, wants float64)) {
		m := on[string(d.worker)]
		if m.GetId() == "" || len(m.Cores) > MaxCores/8 || scheduler.IsGPU(d.Kernels) {
			return
		}
		cores, count := machines[m.Id], 0
		cores = append(cores, make([]float64, max(8*len(m.Cores)-len(cores), 0))...)
		machines[m.Id] = cores
		for _, b := range m.Cores {
			count += bits.OnesCount8(b)
		}
		for i := range 8 * len(m.Cores) {
			if m.Cores[i/8]>>(i%8)&1 != 0 {
				each(&cores[i], min(1, float64(d.Threads)/float64(count)))
			}
		}
	}
	for _, d := range devices {
		spread(d, func(wanted *float64, wants float64) { *wanted += wants })
	}
	shares := map[*device]share{}
	for _, d := range devices {
		var s share
		spread(d, func(wanted *float64, wants float64) {
			s = share{alone: s.alone + wants, together: s.together + wants/max(1, *wanted)}
		})
		if s.together < 0.999*s.alone { // more than rounding
			shares[d] = s
		}
		if len(d.slots) > 1 {
			shares[d] = share{slots: len(d.slots)}
		}
	}
	return shares
}

// keeps is how much of a rate is left while all are busy. It goes by the cores that the proofs
// behind the rate have used: those that ran side by side have paid already.
func (s share) keeps(proofs sums) float64 {
	if s.slots > 0 { // A GPU is credited only with the throughput that it has shown.
		abreast := 1.0
		if proofs.wall > 0 {
			abreast = proofs.abreast / proofs.wall
		}
		return min(abreast/float64(s.slots), 1)
	}
	used := s.alone
	if proofs.wall > 0 {
		used = min(used, proofs.cpu/proofs.wall)
	}
	if used <= s.together {
		return 1
	}
	return s.together / used
}
