package commit

import (
	"context"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// Finish commits the last command of a call, with its audit record.
//
// If answer is not nil, the API returns it to later attempts of the call, which then do not reach the handler.
// Otherwise the handler runs again, and gets results that only have Repeated set.
func (l *Log) Finish(ctx context.Context, caller api.Caller, c fsm.Command, note fsm.AuditNote, answer proto.Message) (*fsm.Result, error) {
	call, pieces := l.finalCall(caller, c, note, answer)
	if err := l.storePieces(ctx, call, pieces); err != nil {
		return nil, err
	}
	return l.commitCall(ctx, call)
}

// FinalCall returns the command that Finish commits. Later attempts do not get an answer of over fsm.MaxAnswerBytes.
func (l *Log) FinalCall(caller api.Caller, c fsm.Command, note fsm.AuditNote, answer proto.Message) *fsm.Call {
	call, _ := l.finalCall(caller, c, note, answer)
	return call
}

func (l *Log) finalCall(caller api.Caller, c fsm.Command, note fsm.AuditNote, answer proto.Message) (_ *fsm.Call, pieces [][]byte) {
	call := l.newCall(Actor(caller), callID(caller), c, note)
	call.Final = true
	if answer != nil {
		call.Answer, pieces = encodeAnswer(answer)
	}
	return call, pieces
}

// Step commits a command that changes nothing when it is repeated. It has an audit record if it changes the state.
func (l *Log) Step(ctx context.Context, caller api.Caller, c fsm.Command, note fsm.AuditNote) (*fsm.Result, error) {
	return l.commitCall(ctx, l.newCall(Actor(caller), callID(caller), c, note))
}

// StepAs is like Step, but takes the name of the actor.
func (l *Log) StepAs(ctx context.Context, who string, c fsm.Command, note fsm.AuditNote) (*fsm.Result, error) {
	return l.commitCall(ctx, l.newCall(who, fsm.Digest{}, c, note))
}

func (l *Log) newCall(who string, id fsm.Digest, c fsm.Command, note fsm.AuditNote) *fsm.Call {
	header := fsm.Header{NowMS: l.Now().UnixMilli(), Actor: who}
	return &fsm.Call{Header: header, ID: id, Leader: l.ID, Term: l.Raft.Term(), Note: note, Command: c}
}

// callID hashes the request again, because the log must not contain Caller.Request.
func callID(caller api.Caller) fsm.Digest {
	if caller.Request == [32]byte{} {
		return fsm.Digest{}
	}
	return fsm.DigestOf(caller.Request[:])
}

func (l *Log) commitCall(ctx context.Context, call *fsm.Call) (*fsm.Result, error) {
	// The founder's operator can call before the new cluster has enabled its first log version.
	if l.version() == 1 {
		if err := l.Founded(ctx); err != nil {
			return nil, err
		}
	}
	if !l.Remembers() || !fsm.CanWrapInCall(call.Command) {
		return l.commitUnwrapped(ctx, call)
	}
	r, err := l.propose(ctx, call)
	if err == nil && r.Repeated && l.outcome(call.ID).Answer.Known {
		return nil, Completed()
	}
	return r, err
}

// Completed returns the error that ends an attempt of a call with a stored answer. The API returns that answer instead.
func Completed() error {
	return fault.New(fault.CodeNoQuorum, "another attempt has completed the call")
}

func (l *Log) version() (v uint32) {
	l.Machine.View(func(s *fsm.State) { v = s.LogVersion() })
	return v
}

func (l *Log) outcome(id fsm.Digest) (o fsm.Outcome) {
	l.Machine.View(func(s *fsm.State) { o, _ = s.Outcome(id) })
	return o
}

// Outcome returns what the attempts of the caller's request have done. It is zero if they have done nothing.
func (l *Log) Outcome(caller api.Caller) fsm.Outcome { return l.outcome(callID(caller)) }

// Remembers implements api.Requests.
func (l *Log) Remembers() bool { return l.version() >= fsm.CallsVersion }

// Began implements api.Requests.
func (l *Log) Began(caller api.Caller) bool { return l.Outcome(caller).FirstLeader != fsm.NodeID{} }
