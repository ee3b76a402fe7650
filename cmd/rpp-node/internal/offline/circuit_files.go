package offline

import (
	"fmt"
	"io"

	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/owncircuit"
	"rpp-node/prover/definition"
	"rpp-node/prover/proving"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

func readDefinition(name string) (*system.System, error) {
	s, err := fileio.ReadSized(name, owncircuit.FilePrefix, definition.MaxBytes, definition.Read)
	return s, explainHiding(err)
}

func readStatement(name string, s *system.System) (*verifier.Statement, error) {
	return fileio.ReadSized(name, owncircuit.FilePrefix, definition.MaxStatementBytes, func(f io.ReaderAt, size int64) (*verifier.Statement, error) {
		st, err := definition.ReadStatement(f, size, s)
		return st, explainHiding(err)
	})
}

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
