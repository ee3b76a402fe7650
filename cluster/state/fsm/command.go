package fsm

import (
	"errors"
	"fmt"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// A command is the payload of a Raft log entry. It is encoded as a log version (1 byte), a kind (1 byte), a Header, and
// the fields of that kind; see docs/formats/command.md. This file lists the kinds, and encodes and decodes commands.

// The errors of Decode wrap one of these errors.
var (
	// ErrUnknownCommand means that an entry has a version or a kind that this release does not know, as when a newer
	// release wrote it.
	ErrUnknownCommand = errors.New("unknown command: upgrade this node")
	// ErrMalformed means that an entry cannot be decoded, because of a bug or a malicious leader.
	ErrMalformed = errors.New("malformed command")
)

// CommandVersion is the newest log version that this release can read and write. A node announces it to the cluster.
// The cluster uses a version only after a Finalise has enabled it; see State.LogVersion.
const CommandVersion = 11

// Command is a change of the state that the cluster agrees on. Only this package can implement it.
type Command interface {
	// CommandHeader returns the header, which says who requested the command, and when.
	CommandHeader() *Header
	kind() kind
	// serialize writes or reads the fields after the header, depending on the direction of the Coder.
	serialize(*wire.Coder)
	// apply changes the state. If it refuses the command, it must return the error before it changes anything.
	apply(*transition) *fault.Error
}

// Header begins every command.
type Header struct {
	NowMS int64  // the leader's clock, milliseconds since 1970
	Actor string // the requester, as named by its certificate
}

// CommandHeader returns the header of a command, which the leader fills in.
func (h *Header) CommandHeader() *Header { return h }

// kind is a command's number in its encoding. Numbers are never reused.
type kind uint8

const (
	kindSubmitJob         kind = 1
	kindCancelJob         kind = 2
	kindReleaseJob        kind = 3
	kindFailJob           kind = 4
	kindSuspectWorkers    kind = 5
	kindQuarantineSpec    kind = 10
	kindQuarantineDevice  kind = 11
	kindQuarantineNode    kind = 12
	kindCloseIntake       kind = 13
	kindLiftQuarantine    kind = 14
	kindPutKey            kind = 20
	kindRotateKeys        kind = 21
	kindFreezeFamily      kind = 22
	kindUnfreezeFamily    kind = 23
	kindRegisterValidator kind = 30
	kindRevokeVRFRoot     kind = 31
	kindCreateToken       kind = 40
	kindSpendToken        kind = 41
	kindRevokeToken       kind = 42
	kindPutMember         kind = 50
	kindRemoveMember      kind = 51
	kindDrain             kind = 52
	kindAnnounceVersion   kind = 53
	kindAuditAnchor       kind = 54
	kindKeyring           kind = 60
	kindConfigure         kind = 61
	kindExpire            kind = 62
	kindFinalise          kind = 63
	kindSpendLeaf         kind = 95
	kindContain           kind = 100
	kindRecordCheck       kind = 101
	kindLiftIncident      kind = 102
	kindQuarantineWitness kind = 103
	kindSetApprovers      kind = 110
	kindAskApproval       kind = 111
	kindApprove           kind = 112
	kindCloseRequest      kind = 113
	kindCreatePoolToken   kind = 120
	kindJoinPool          kind = 121
	kindRetireWorkers     kind = 122
	kindUpdateMember      kind = 123
	kindRecordRoots       kind = 130
	kindRevokeStranger    kind = 131
	kindSetMinVersion     kind = 140
	kindRewind            kind = 145
	kindPutCircuit        kind = 150
	kindDropCircuit       kind = 151
	kindSetCircuitPolicy  kind = 152
	kindSubmitRegistered  kind = 153
	kindNoteFetched       kind = 154
	kindSubmitAggregation kind = 160
	kindSubmitNode        kind = 161
	kindFailAggregation   kind = 162
	kindCancelAggregation kind = 163
	kindRemoveHistory     kind = 164
	kindRewindHistory     kind = 165
	kindSubmitExtended    kind = 170
	kindSetTenant         kind = 171
	kindSuspendTenant     kind = 172
	kindCancelTenantJobs  kind = 173
	kindDeleteJobs        kind = 174
	kindRecordUsage       kind = 175
	kindRenameCircuit     kind = 176
	kindFailInvalid       kind = 177
	kindCall              kind = 180
	kindSetIssuer         kind = 181
	kindSetOperator       kind = 182
	kindRemoveVoter       kind = 183
	kindPutPieces         kind = 184
	kindPutSettings       kind = 190
	kindOverrideSetting   kind = 191
	kindNoteDownloads     kind = 192
)

// kindVersions maps a kind to the log version that introduced it. It omits the kinds of version 1. Version 7
// added no kind.
var kindVersions = map[kind]uint8{
	kindFinalise: finaliseVersion,

	kindSpendLeaf:         signingLeavesVersion,
	kindContain:           incidentsVersion,
	kindRecordCheck:       incidentsVersion,
	kindLiftIncident:      incidentsVersion,
	kindQuarantineWitness: incidentsVersion,

	kindSetApprovers: dualControlVersion,
	kindAskApproval:  dualControlVersion,
	kindApprove:      dualControlVersion,
	kindCloseRequest: dualControlVersion,

	kindCreatePoolToken: poolsVersion,
	kindJoinPool:        poolsVersion,
	kindRetireWorkers:   poolsVersion,
	kindUpdateMember:    updateMemberVersion,
	kindRecordRoots:     recoveryInfoVersion,
	kindRevokeStranger:  revokeStrangerVersion,
	kindSetMinVersion:   circuitMinimumVersion,
	kindRewind:          rewindVersion,

	kindPutCircuit:       CircuitsVersion,
	kindDropCircuit:      CircuitsVersion,
	kindSetCircuitPolicy: CircuitsVersion,
	kindSubmitRegistered: CircuitsVersion,
	kindNoteFetched:      CircuitsVersion,

	kindSubmitAggregation: AggregatesVersion,
	kindSubmitNode:        AggregatesVersion,
	kindFailAggregation:   AggregatesVersion,
	kindCancelAggregation: AggregatesVersion,
	kindRemoveHistory:     AggregatesVersion,

	kindRewindHistory:    TenantsVersion,
	kindSubmitExtended:   TenantsVersion,
	kindSetTenant:        TenantsVersion,
	kindSuspendTenant:    TenantsVersion,
	kindCancelTenantJobs: TenantsVersion,
	kindDeleteJobs:       TenantsVersion,
	kindRecordUsage:      TenantsVersion,
	kindRenameCircuit:    TenantsVersion,
	kindFailInvalid:      TenantsVersion,

	kindCall:        CallsVersion,
	kindSetIssuer:   IssuerVersion,
	kindSetOperator: IssuerVersion,
	kindRemoveVoter: IssuerVersion,
	kindPutPieces:   HeavyVersion,

	kindPutSettings: SettingsVersion,

	kindOverrideSetting: OverridesVersion,
	kindSuspectWorkers:  suspectsVersion,

	kindNoteDownloads: FetchesVersion,
}

// version returns the log version that introduced the kind. Commands of the kind are always encoded with that version.
func (k kind) version() uint8 { return max(1, kindVersions[k]) }

// commandConstructors maps each kind to a function that returns an empty command to decode into.
var commandConstructors = map[kind]func() Command{
	kindSubmitJob:         func() Command { return new(SubmitJob) },
	kindCancelJob:         func() Command { return new(CancelJob) },
	kindReleaseJob:        func() Command { return new(ReleaseJob) },
	kindFailJob:           func() Command { return new(FailJob) },
	kindSuspectWorkers:    func() Command { return new(SuspectWorkers) },
	kindQuarantineSpec:    func() Command { return new(QuarantineSpec) },
	kindQuarantineDevice:  func() Command { return new(QuarantineDevice) },
	kindQuarantineNode:    func() Command { return new(QuarantineNode) },
	kindCloseIntake:       func() Command { return new(CloseIntake) },
	kindLiftQuarantine:    func() Command { return new(LiftQuarantine) },
	kindPutKey:            func() Command { return new(PutKey) },
	kindRotateKeys:        func() Command { return new(RotateKeys) },
	kindFreezeFamily:      func() Command { return new(FreezeFamily) },
	kindUnfreezeFamily:    func() Command { return new(UnfreezeFamily) },
	kindRegisterValidator: func() Command { return new(RegisterValidator) },
	kindRevokeVRFRoot:     func() Command { return new(RevokeVRFRoot) },
	kindCreateToken:       func() Command { return new(CreateToken) },
	kindSpendToken:        func() Command { return new(SpendToken) },
	kindRevokeToken:       func() Command { return new(RevokeToken) },
	kindPutMember:         func() Command { return new(PutMember) },
	kindRemoveMember:      func() Command { return new(RemoveMember) },
	kindDrain:             func() Command { return new(Drain) },
	kindAnnounceVersion:   func() Command { return new(AnnounceVersion) },
	kindAuditAnchor:       func() Command { return new(AuditAnchor) },
	kindKeyring:           func() Command { return new(Keyring) },
	kindConfigure:         func() Command { return new(Configure) },
	kindExpire:            func() Command { return new(Expire) },
	kindFinalise:          func() Command { return new(Finalise) },
	kindSpendLeaf:         func() Command { return new(SpendLeaf) },
	kindContain:           func() Command { return new(Contain) },
	kindRecordCheck:       func() Command { return new(RecordCheck) },
	kindLiftIncident:      func() Command { return new(LiftIncident) },
	kindQuarantineWitness: func() Command { return new(QuarantineWitness) },
	kindSetApprovers:      func() Command { return new(SetApprovers) },
	kindAskApproval:       func() Command { return new(AskApproval) },
	kindApprove:           func() Command { return new(Approve) },
	kindCloseRequest:      func() Command { return new(CloseRequest) },
	kindCreatePoolToken:   func() Command { return new(CreatePoolToken) },
	kindJoinPool:          func() Command { return new(JoinPool) },
	kindRetireWorkers:     func() Command { return new(RetireWorkers) },
	kindUpdateMember:      func() Command { return new(UpdateMember) },
	kindRecordRoots:       func() Command { return new(RecordRoots) },
	kindRevokeStranger:    func() Command { return new(RevokeStranger) },
	kindSetMinVersion:     func() Command { return new(SetMinVersion) },
	kindRewind:            func() Command { return new(Rewind) },
	kindPutCircuit:        func() Command { return new(PutCircuit) },
	kindDropCircuit:       func() Command { return new(DropCircuit) },
	kindSetCircuitPolicy:  func() Command { return new(SetCircuitPolicy) },
	kindNoteFetched:       func() Command { return new(NoteFetched) },
	kindSubmitRegistered:  func() Command { return &encodedSubmit{as: kindSubmitRegistered} },
	kindSubmitAggregation: func() Command { return new(SubmitAggregation) },
	kindSubmitNode:        func() Command { return new(SubmitNode) },
	kindFailAggregation:   func() Command { return new(FailAggregation) },
	kindCancelAggregation: func() Command { return new(CancelAggregation) },
	kindRemoveHistory:     func() Command { return new(RemoveHistory) },
	kindRewindHistory:     func() Command { return new(RewindHistory) },
	kindSetTenant:         func() Command { return new(SetTenant) },
	kindSuspendTenant:     func() Command { return new(SuspendTenant) },
	kindCancelTenantJobs:  func() Command { return new(CancelTenantJobs) },
	kindDeleteJobs:        func() Command { return new(DeleteJobs) },
	kindRecordUsage:       func() Command { return new(RecordUsage) },
	kindRenameCircuit:     func() Command { return new(RenameCircuit) },
	kindFailInvalid:       func() Command { return new(FailInvalid) },
	kindSubmitExtended:    func() Command { return &encodedSubmit{as: kindSubmitExtended} },
	kindCall:              func() Command { return new(Call) },
	kindSetIssuer:         func() Command { return new(SetIssuer) },
	kindSetOperator:       func() Command { return new(SetOperator) },
	kindRemoveVoter:       func() Command { return new(RemoveVoter) },
	kindPutPieces:         func() Command { return new(encodedPieces) },
	kindPutSettings:       func() Command { return new(PutSettings) },
	kindOverrideSetting:   func() Command { return new(OverrideSetting) },
	kindNoteDownloads:     func() Command { return new(NoteDownloads) },
}

// Encode returns the canonical encoding of a command. It returns an error for the user if a field or the whole command
// exceeds its limit. Such a command must not reach the log, because no node could decode it.
func Encode(c Command) ([]byte, error) {
	w := wire.NewWriter()
	version, k := c.kind().version(), uint8(c.kind())
	w.U8(&version, "version")
	w.U8(&k, "kind")
	serializeCommand(w, c)
	if err := w.Err(); err != nil {
		code := fault.CodeField
		if errors.Is(err, wire.ErrLimit) {
			code = fault.CodeTooBig
		}
		return nil, fault.New(code, "%w", err)
	}
	if size := len(w.Written()); size > MaxEntryBytes {
		return nil, fault.New(fault.CodeTooBig, "the command has %d bytes, but the limit is %d", size, MaxEntryBytes)
	}
	return w.Written(), nil
}

// Decode reads a command that this release can apply. It accepts only what Encode writes.
// Its errors wrap ErrUnknownCommand or ErrMalformed.
func Decode(b []byte) (Command, error) {
	c, err := decode(b)
	if f, ok := c.(*Finalise); ok && f.Version > CommandVersion {
		return nil, f.unsupportedError()
	}
	return c, err
}

// decode is like Decode, but also accepts a Finalise of a version that this release does not support. Machine.Apply
// needs such a command to decide whether the node must stop.
func decode(b []byte) (Command, error) {
	if len(b) > MaxEntryBytes {
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrMalformed, len(b), MaxEntryBytes)
	}
	if len(b) < 2 {
		return nil, fmt.Errorf("%w: %d bytes", ErrMalformed, len(b))
	}
	if b[0] > CommandVersion {
		return nil, fmt.Errorf("%w: log version %d, but this program reads up to version %d", ErrUnknownCommand, b[0], CommandVersion)
	}
	k := kind(b[1])
	newCommand, known := commandConstructors[k]
	if !known || b[0] != k.version() {
		return nil, fmt.Errorf("%w: kind %d of version %d", ErrUnknownCommand, k, b[0])
	}
	c := newCommand()
	r := wire.NewReader(b[2:])
	serializeCommand(r, c)
	r.End()
	if err := r.Err(); err != nil {
		return nil, fmt.Errorf("%w: %T: %w", ErrMalformed, c, err)
	}
	return unwrapDecoded(c), nil
}

// unwrapDecoded returns a decoded command with the type that its proposer used. SubmitJob and PutCircuit each have
// several encodings, and the later encodings are decoded through wrapper types.
func unwrapDecoded(c Command) Command {
	switch encoded := c.(type) {
	case *encodedSubmit:
		return &encoded.SubmitJob
	case *encodedPieces:
		return &encoded.PutCircuit
	}
	return c
}

func serializeCommand(w *wire.Coder, c Command) {
	c.CommandHeader().serializeHeader(w)
	c.serialize(w)
}

func (h *Header) serializeHeader(w *wire.Coder) {
	w.Millis(&h.NowMS, "now")
	w.Text(&h.Actor, maxActorBytes, "actor")
}
