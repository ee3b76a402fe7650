package devices

import (
	"bytes"
	"encoding/hex"

	"github.com/zeebo/blake3"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Machine identifies the machine and the cores that this node's devices run on. It returns nil if the node has no
// devices or the operating system does not provide the information. The ID comes from the boot ID, because
// containers have their own names and addresses but share the boot ID of their host.
func (dh *Host) Machine() *rppv1.Machine {
	if len(dh.started().devices) == 0 {
		return nil
	}
	boot, cores, ok := bootAndCores()
	if !ok {
		return nil
	}
	id := blake3.Sum256(append(boot, dh.Self.Cluster...))
	return &rppv1.Machine{Id: hex.EncodeToString(id[:8]), Cores: bytes.TrimRight(cores, "\x00")}
}
