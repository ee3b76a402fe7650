package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// CallsVersion is the log version that introduces Call. From this version on, the state records the outcomes of API
// calls, and every voter writes their audit records.
const CallsVersion = 8

// Call wraps a command of an API call, so that the command takes effect once and has one audit record, even if the
// client retries. This requires an ID that is not zero.
//
// An API call may take several commands, each in a Call with the same ID. The state keeps an Outcome for that ID, which
// records what the attempts have done so far. Once a Final command has completed the call, further Calls with that ID
// have no effect for as long as the outcome is kept.
type Call struct {
	Header
	ID     Digest // equal in all attempts of a call; zero if the caller has sent no request ID
	Leader NodeID // the leader that proposes the command
	Term   uint64 // that leader's Raft term
	Note   AuditNote
	// Final says that this command completes the call, unless it does only some of its work (Result.Partial).
	Final  bool
	Answer Answer // the response that a retry gets after the call is complete
	// Command is the wrapped command. It is nil if the Call only records an outcome or an audit note.
	Command Command
}

// CanWrapInCall reports whether a Call may wrap a command. Calls do not nest. A Finalise (which raises the log
// version) or a Rewind (which sets the state's clock back) must stay unwrapped, because voters inspect it before they
// apply it (see Machine.Apply and CheckRewind).
func CanWrapInCall(c Command) bool {
	return c == nil || !slices.Contains([]kind{kindCall, kindFinalise, kindRewind}, c.kind())
}

func (*Call) kind() kind { return kindCall }

func (c *Call) serialize(w *wire.Coder) {
	c.serializeWrapped(w)
	w.Fixed(c.ID[:], "call")
	w.Fixed(c.Leader[:], "leader")
	w.U64(&c.Term, "term")
	c.Note.serialize(w)
	w.Bool(&c.Final, "final")
	c.Answer.serialize(w)
}

// serializeWrapped reads or writes the wrapped command: its kind (0 for no command), and then its fields. The command
// has no encoded header, because it uses the header of the Call.
func (c *Call) serializeWrapped(w *wire.Coder) {
	var k uint8
	if c.Command != nil {
		k = uint8(c.Command.kind())
	}
	w.U8(&k, "wrapped kind")
	if k == 0 {
		return
	}
	if newCommand, known := commandConstructors[kind(k)]; known && w.Reading() {
		c.Command = newCommand()
	}
	if c.Command == nil || !CanWrapInCall(c.Command) {
		w.Fail("wrapped kind", "a call cannot contain this kind")
		return
	}
	c.Command.serialize(w)
	c.Command = unwrapDecoded(c.Command)
}

// effectiveKind returns the kind of an encoded command, or for a Call the kind of the command that it wraps.
func effectiveKind(command []byte) kind {
	if len(command) < 2 {
		return 0
	}
	k := command[1] // A command begins with its log version (1 byte) and its kind (1), and then has its Header.
	if kind(k) == kindCall {
		r := wire.NewReader(command[2:])
		new(Header).serializeHeader(r)
		r.U8(&k, "wrapped kind")
	}
	return kind(k)
}

func (c *Call) apply(t *transition) *fault.Error {
	outcome, known := t.Outcome(c.ID)
	if c.isRepeat(outcome) {
		t.result.Repeated = true
		return nil
	}
	quarantinedBefore := t.totals.Quarantined
	if c.Command != nil {
		*c.Command.CommandHeader() = c.Header
		if err := c.Command.apply(t); err != nil {
			return err
		}
	}
	t.result.Audit = c.AuditEvent(t.applied, &t.result)

	if !known {
		outcome = c.firstOutcome()
	}
	// Count sums the jobs that the call has ended or deleted, over its commands and attempts. It includes the
	// jobs that were quarantined.
	outcome.Count += uint32(t.result.Count) + uint32(t.totals.Quarantined-quarantinedBefore)
	switch c.Command.(type) {
	case *CloseRequest:
		// A dangerous action needs an approval (see DualControl), which CloseRequest uses up. A retry of the call must
		// not request that approval again; see isRepeat.
		outcome.approvedAction = DigestOf([]byte(t.result.Request.Action))
	case *RevokeVRFRoot:
		if len(t.result.Events) > 0 { // Count the revoked root. Without an event, it was already revoked.
			outcome.Count++
		}
	}
	if c.Final && !t.result.Partial {
		c.complete(&outcome)
	}
	t.storeOutcome(outcome)
	return nil
}

// isRepeat reports whether an earlier attempt has completed the call, or has already used the dual-control approval
// that this attempt requests.
func (c *Call) isRepeat(o Outcome) bool {
	request, isRequest := c.Command.(*AskApproval)
	return o.Done || isRequest && o.approvedAction == DigestOf([]byte(request.Action))
}

func (c *Call) firstOutcome() Outcome {
	return Outcome{id: c.ID, actor: c.Actor, FirstLeader: c.Leader}
}

func (c *Call) complete(o *Outcome) {
	o.Done = true
	o.Subject = c.Note.Subject
	o.Answer = c.Answer
}

// RecordRestore marks c, the API call that restores a backup, as complete. s is the state of that backup. A restore is
// not a log entry, so the state itself must carry the call's outcome and its audit record. index is the last log index
// before the restore.
func (s *State) RecordRestore(c *Call, index uint64) {
	outcome := c.firstOutcome()
	c.complete(&outcome)
	s.storeOutcome(outcome)
	s.restores = []*AuditEvent{c.AuditEvent(index, &Result{})}
}

// LastRestore returns the audit record of the latest restore, or nil.
func (s *State) LastRestore() *AuditEvent {
	if len(s.restores) == 0 {
		return nil
	}
	return s.restores[0]
}
