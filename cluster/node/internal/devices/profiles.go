package devices

import (
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/profiling"
)

// ProfileSource returns the source of profiles for the device whose name ends with a slash and the given index.
func (dh *Host) ProfileSource(index string) (profiling.Source, error) {
	for _, d := range dh.started().devices {
		if source, ok := d.(observed).Device.(profiling.Source); ok && strings.HasSuffix(d.Info().Name, "/"+index) {
			return source, nil
		}
	}
	e := fault.New(fault.CodeNoEntry, "node %s has no device %q", dh.Self.Name, index)
	e.Remedy = "list the devices with 'rpp-node status'"
	return nil, e
}
