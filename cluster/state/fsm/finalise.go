package fsm

import (
	"fmt"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// Voters may run different releases during an upgrade, but must all apply the log in the same way. New commands, rules
// and snapshot fields therefore belong to a new log version. Each node announces the newest version that it supports
// (CommandVersion). When all voters support a version, a Finalise command can enable it.

// PeerVersionMin is the log version of 0.9.0, the oldest release with which this release shares a cluster. A state with
// a lower version still opens, and the leader then finalises it to this version.
const PeerVersionMin = 11

// CheckPeerVersion refuses a node that announces a log version below PeerVersionMin.
func CheckPeerVersion(node string, announced uint32) error {
	if announced >= PeerVersionMin {
		return nil
	}
	return fault.New(fault.CodeOldRelease, "%s supports log versions up to %d, but needs version %d, as in 0.9.0", node, announced, PeerVersionMin)
}

// LogVersion returns the enabled log version. It determines which commands may be proposed, the rules by which they are
// applied, and the format of snapshots.
func (s *State) LogVersion() uint32 { return max(1, s.version) }

// logVersion returns LogVersion, for use while a command is applied. A rule that differs from an earlier release must
// apply only from the log version that introduced it.
func (t *transition) logVersion() uint32 { return t.LogVersion() }

// MinVoterVersion returns the newest log version that every voter has announced support for. Once the cluster has
// members, it is the newest version that Finalise may enable.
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

// NonVotersBelow returns the sorted names of the nodes that have no vote and have not announced support for a log
// version. These are workers, and new voters that have yet to catch up with the log. They do not prevent a Finalise.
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

// CheckLogVersion refuses a command whose log version is not enabled, and a Finalise of a version that some voter does
// not support. It must be called before a command is proposed, because a voter with an earlier release cannot decode
// such a command.
func (s *State) CheckLogVersion(c Command) *fault.Error {
	k := c.kind()
	// Finalise is exempt: it belongs to version 2, but a cluster needs it to leave version 1.
	if need := uint32(k.version()); need > s.LogVersion() && k != kindFinalise {
		return fault.New(fault.CodeNotFinalised, "the cluster uses log version %d, but this requires version %d", s.LogVersion(), need)
	}
	if call, ok := c.(*Call); ok && call.Command != nil { // A Call wraps another command, to deduplicate retries.
		return s.CheckLogVersion(call.Command)
	}
	if f, ok := c.(*Finalise); ok && f.Version > s.LogVersion() {
		return s.checkCanFinalise(f.Version)
	}
	return nil
}

func (s *State) checkCanFinalise(version uint32) *fault.Error {
	// A cluster without members is being founded. Its only voter is the node that proposes the Finalise.
	if len(s.members) == 0 && len(s.voters) == 1 {
		return nil
	}
	if supported := s.MinVoterVersion(); version > supported {
		return fault.New(fault.CodeNotFinalised, "every voter supports log version %d, but not every voter supports version %d", supported, version)
	}
	return nil
}

// Finalise enables a log version permanently. A node whose release does not support that version can no longer be a
// voter.
type Finalise struct {
	Header
	Version uint32
}

func (*Finalise) kind() kind { return kindFinalise }

func (c *Finalise) serialize(w *wire.Coder) { w.U32(&c.Version, "version") }

// unsupportedError returns the error for a Finalise of a log version that this program does not support. If such a
// command takes effect, the node must stop, because the other nodes follow rules that it does not know.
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
