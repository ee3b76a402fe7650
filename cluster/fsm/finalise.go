package fsm

import (
	"fmt"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// LogVersion is the version in force: of the commands that may be proposed, of the
// rules that they are applied by, and of the snapshot.
func (s *State) LogVersion() uint32 { return max(1, s.version) }

// logVersion is CommandVersion, for commands on their way into the state. What an earlier
// release would do otherwise may be done only from the version on that brought it.
func (t *transition) logVersion() uint32 { return t.LogVersion() }

// MinVoterVersion is the newest version that every voter can apply, by its own word. It is what
// Finalise may put in force.
func (s *State) MinVoterVersion() uint32 {
	if len(s.voters) == 0 {
		return 1
	}
	version := ^uint32(0)
	for _, id := range s.voters {
		announced := uint32(1) // every release reads version 1
		if m := s.members[id]; m != nil {
			announced = max(announced, m.CommandVersion)
		}
		version = min(version, announced)
	}
	return version
}

// NonVotersBelow lists the nodes without a vote, by name, whose release does not know a version, by
// their own word: workers, and voters that have yet to catch up. Finalise does not ask them.
func (s *State) NonVotersBelow(version uint32) []string {
	var names []string
	for _, m := range s.Members() {
		isNode := m.Role == RoleWorker || m.Role == RoleVoter
		if isNode && !slices.Contains(s.voters, m.ID) && max(m.CommandVersion, 1) < version {
			names = append(names, m.Name)
		}
	}
	slices.Sort(names)
	return names
}

// CheckLogVersion refuses a command of a version that is not in force. It must be asked before a
// command is proposed: a voter of an earlier release stops at what it cannot read.
func (s *State) CheckLogVersion(c Command) *fault.Error {
	k := c.kind()
	if need := uint32(k.version()); need > s.LogVersion() && k != kindFinalise {
		return fault.New(fault.CodeNotFinalised, "the cluster uses log version %d, but this requires version %d", s.LogVersion(), need)
	}
	if call, ok := c.(*Call); ok && call.Command != nil {
		return s.CheckLogVersion(call.Command)
	}
	if f, ok := c.(*Finalise); ok && f.Version > s.LogVersion() {
		return s.checkCanFinalise(f.Version)
	}
	return nil
}

func (s *State) checkCanFinalise(version uint32) *fault.Error {
	// A cluster without members is being founded: its only voter is who proposes this.
	if len(s.members) == 0 && len(s.voters) == 1 {
		return nil
	}
	if supported := s.MinVoterVersion(); version > supported {
		return fault.New(fault.CodeNotFinalised, "every voter supports log version %d, but not every voter supports version %d", supported, version)
	}
	return nil
}

// Finalise puts a version in force, for good: releases that do not know it can no longer
// be voters.
type Finalise struct {
	Header
	Version uint32
}

func (*Finalise) kind() kind { return kindFinalise }

func (c *Finalise) serialize(w *wire.Coder) { w.U32(&c.Version, "version") }

// unsupportedError returns an error if the command enables a log version that this program does not
// support. The node must then stop, because the other nodes follow rules that it does not know.
func (c *Finalise) unsupportedError() error {
	return fmt.Errorf("%w: the cluster enables log version %d, but this program reads up to version %d", ErrUnknownCommand, c.Version, CommandVersion)
}

func (c *Finalise) apply(t *transition) *fault.Error {
	if c.Version <= t.LogVersion() {
		return nil
	}
	t.version = c.Version
	t.result.TrustChanged = true
	t.emit(Event{Kind: ConfigurationChanged})
	return nil
}
