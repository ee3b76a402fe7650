package api

import (
	"fmt"
	"math"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
)

// This file validates the messages that a worker sends to the leader in its session. The general checks are in
// check.go. A part is the work on a job that is leased to one device, and a fence identifies that lease.

// sessionChecker validates the messages of one session. The first message must be a Hello, and no later message may be.
type sessionChecker struct{ gotHello bool }

func (c *sessionChecker) check(m *internalv1.WorkerMessage) error {
	isHello, isFirst := m.GetHello() != nil, !c.gotHello
	if isHello != isFirst {
		return badField("of", "a session must have exactly one hello, as its first message")
	}
	c.gotHello = true
	switch of := m.Of.(type) {
	case *internalv1.WorkerMessage_Hello:
		return checkHello(of.Hello)
	case *internalv1.WorkerMessage_Heartbeat:
		return checkHeartbeat(of.Heartbeat)
	case *internalv1.WorkerMessage_Report:
		return checkPartReport(of.Report)
	case *internalv1.WorkerMessage_Dropped:
		return checkFence("fence", of.Dropped.GetFence())
	}
	return badField("of", "is not a message that a worker may send")
}

func checkHello(h *internalv1.Hello) error {
	return firstError(
		checkText("version", h.GetVersion(), nameBytesMax),
		checkText("build", h.GetBuild(), textBytesMax),
		checkEach("devices", h.GetDevices(), deviceCountMax, checkDeviceOffer),
		checkEach("resident", h.GetResident(), residentCountMax, checkResident),
		checkEach("helping", h.GetHelping(), residentCountMax, checkResident),
		checkOptionalDigest("aggregate_set", h.GetAggregateSet()),
	)
}

func checkDeviceOffer(field string, d *internalv1.DeviceOffer) error {
	if d.GetThreads() == 0 {
		return badField(field+".threads", "is 0")
	}
	return firstError(
		checkName(field+".name", d.GetName()),
		checkName(field+".kind", d.GetKind()),
		checkAmounts(field+".rates", d.GetRates(), familyCountMax),
		checkAmounts(field+".variant_rates", d.GetVariantRates(), variantCountMax),
	)
}

// checkResident checks a part that a worker still holds when it opens a session. In the wire format, Crew is the group
// of devices that share the proof, and a Seat is one participant of that group.
func checkResident(field string, r *internalv1.Resident) error {
	return firstError(
		checkDigest(field+".job", r.GetJob()),
		checkFence(field+".fence", r.GetFence()),
		checkName(field+".device", r.GetDevice()),
		checkEach(field+".crew.seats", r.GetCrew().GetSeats(), rankCountMax, func(field string, s *internalv1.Seat) error {
			return checkDeviceID(field+".device", s.GetDevice())
		}),
	)
}

func checkHeartbeat(h *internalv1.Heartbeat) error {
	if h.GetReclaimMs() < 0 {
		return badField("reclaim_ms", "is negative")
	}
	return firstError(
		checkEach("devices", h.GetDevices(), deviceCountMax, checkDeviceState),
		checkEach("parts", h.GetParts(), residentCountMax, checkPartSteps),
	)
}

// checkPartSteps checks the progress of a running part. A step is a stage of the proof, or a request for some shards.
func checkPartSteps(field string, p *internalv1.PartSteps) error {
	return firstError(
		checkFence(field+".fence", p.GetFence()),
		checkEach(field+".ended", p.GetEnded(), entryCountMax, checkPartStep),
		checkEach(field+".under_way", p.GetUnderWay(), underWayCountMax, checkPartStep),
	)
}

func checkPartStep(field string, s *internalv1.PartStep) error {
	return firstError(
		checkName(field+".name", s.GetName()),
		optional(checkName)(field+".moved", s.GetMoved()),
		checkCount(field+".shards", len(s.GetShards()), shardCountMax),
	)
}

func checkDeviceState(field string, d *internalv1.DeviceState) error {
	if d.GetRunning() != nil {
		if err := checkFence(field+".running", d.Running); err != nil {
			return err
		}
	}
	if d.GetRunningMs() < 0 {
		return badField(field+".running_ms", "is negative")
	}
	return firstError(
		checkName(field+".name", d.GetName()),
		checkEach(field+".waiting", d.GetWaiting(), fenceCountMax, checkFence),
		optional(checkName)(field+".stage", d.GetStage()),
	)
}

func checkPartReport(r *internalv1.PartReport) error {
	if _, ok := internalv1.Outcome_name[int32(r.GetOutcome())]; !ok || r.GetOutcome() == 0 {
		return badField("outcome", "unknown outcome %d", r.GetOutcome())
	}
	if proved := r.GetOutcome() == internalv1.Outcome_OUTCOME_PROVED; proved {
		if err := firstError(checkBytes("proof_file", r.ProofFile, peerProofBytesMax), checkDigest("proof_digest", r.ProofDigest)); err != nil {
			return err
		}
	} else if len(r.GetProofFile()) != 0 || len(r.GetProofDigest()) != 0 {
		return badField("proof_file", "is allowed only if the part was proved")
	}
	return firstError(
		checkDigest("job", r.GetJob()),
		checkFence("fence", r.GetFence()),
		checkName("device", r.GetDevice()),
		optional(checkName)("code", r.GetCode()),
		checkReason("reason", r.GetReason()),
		checkAmount("wall_ms", r.GetWallMs()),
		checkAmount("cpu_ms", r.GetCpuMs()),
		checkAmounts("stages_ms", r.GetStagesMs(), stageCountMax),
		checkCount("unreached", len(r.GetUnreached()), rankCountMax),
		checkEach("journal.entries", r.GetJournal().GetEntries(), entryCountMax, checkJournalEntry),
	)
}

// checkJournalEntry checks the record of one result of a proof that is split among devices.
func checkJournalEntry(field string, e *internalv1.JournalEntry) error {
	return firstError(
		checkName(field+".name", e.GetName()),
		optional(checkName)(field+".moved", e.GetMoved()),
		checkDigest(field+".step", e.GetStep()),
		checkDigest(field+".result", e.GetResult()),
	)
}

// checkAmount requires a finite, non-negative number. It sets no upper limit.
func checkAmount(field string, v float64) error {
	if math.IsNaN(v) || math.IsInf(v, 0) || v < 0 {
		return badField(field, "%v is not a finite, non-negative number", v)
	}
	return nil
}

func checkAmounts(field string, m map[string]float64, max int) error {
	if err := checkCount(field, len(m), max); err != nil {
		return err
	}
	for k, v := range m {
		if err := firstError(checkName(field, k), checkAmount(fmt.Sprintf("%s[%s]", field, k), v)); err != nil {
			return err
		}
	}
	return nil
}
