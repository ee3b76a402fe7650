package shard

import (
	"rpp-node/prover/device"
	"rpp-node/prover/internal/hidden"
)

// reportShards is called when some shards of a request begin, after those that are done. It informs the function that
// the driver has left on the device, if the request is a whole step.
func (p *participant[T]) reportShards(done, begun, requested int) {
	dev, ok := p.dev.(*device.CPU)
	if !ok || dev == nil || requested != p.job.Shards() {
		return
	}
	if report, ok := hidden.Of(dev).(func(done, begun float64)); ok {
		report(float64(done)/float64(requested), float64(begun)/float64(requested))
	}
}
