package devices

import (
	"bytes"
	"encoding/hex"

	"github.com/zeebo/blake3"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Machine is where this node's devices compute; nil if it has none, or the system does not say.
// Containers have names and addresses of their own, but the boot of their host.
func (dh *Host) Machine() *rppv1.Machine {
	if len(dh.devices) == 0 {
		return nil
	}
	boot, cores, ok := bootAndCores()
	if !ok {
		return nil
	}
	id := blake3.Sum256(append(boot, dh.Self.Cluster...))
	return &rppv1.Machine{Id: hex.EncodeToString(id[:8]), Cores: bytes.TrimRight(cores, "\x00")}
}
