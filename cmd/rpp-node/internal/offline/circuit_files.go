package offline

import (
	"fmt"

	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/proving"
	"rpp-node/prover/system"
)

// fitsMachine refuses work that needs more memory than the machine or its container has.
func fitsMachine(need int64) error {
	if err := proving.CheckMemory(need, host.TotalMemory()); err != nil {
		return fmt.Errorf("%w, which is all the memory of this machine; use a larger machine, or a smaller circuit", err)
	}
	return nil
}

// describeProtocol names the kind of proof that a user's circuit has.
func describeProtocol(s *system.System) string {
	p := s.Protocol()
	kind := p.Kind.String()
	if s.Hides() {
		kind = "hiding " + kind
	}
	return fmt.Sprintf("%s in format %s, %s of degree %d, %s trees", kind, p.Format, s.Ext.Base.Name(), s.Ext.D, s.Hash)
}
