package leaderstate

import (
	"math"
	"strings"
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

func someResident(sequence uint64) *internalv1.Resident {
	return &internalv1.Resident{Job: make([]byte, 32), Fence: &internalv1.Fence{Term: 1, Sequence: sequence}, Device: "a/0"}
}

func TestInvalidHelloIsRefused(t *testing.T) {
	_, err := NewSession(idOf("a"), "a", heartbeatMessage(&internalv1.Heartbeat{}))
	wantCode(t, "no hello", err, fault.CodeField)
	type H = internalv1.Hello
	for name, c := range map[string]struct {
		corrupt func(*H)
		want    fault.Code
	}{
		"too many devices":        {func(h *H) { h.Devices = make([]*internalv1.DeviceOffer, maxDevices+1) }, fault.CodeTooBig},
		"too many parts":          {func(h *H) { h.Helping = make([]*internalv1.Resident, maxResident) }, fault.CodeTooBig},
		"another worker's device": {func(h *H) { h.Devices[0].Name = "b/0" }, fault.CodeField},
		"a long kind":             {func(h *H) { h.Devices[0].Kind = strings.Repeat("k", maxNameBytes+1) }, fault.CodeTooBig},
		"a short job":             {func(h *H) { h.Resident[0].Job = []byte{1} }, fault.CodeField},
		"one fence for two parts": {func(h *H) { h.Helping = append(h.Helping, someResident(1)) }, fault.CodeField},
		"too many rates": {func(h *H) {
			h.Devices[0].Rates = map[string]float64{}
			for i := range maxRates + 1 {
				h.Devices[0].Rates[string(rune(i))] = 1
			}
		}, fault.CodeTooBig},
	} {
		h := hello("a", someResident(1))
		c.corrupt(h)
		_, err := NewSession(idOf("a"), "a", helloMessage(h))
		wantCode(t, name, err, c.want)
	}
}

func TestHelloIsTranslated(t *testing.T) {
	h := hello("a", someResident(1), someResident(2))
	h.Helping = append(h.Helping, someResident(3))
	h.Resident[1].Crew, h.Helping[0].Crew = &internalv1.Crew{}, &internalv1.Crew{Seat: 1}
	h.Devices = append(h.Devices, &internalv1.DeviceOffer{Name: "a/1", Kind: "cuda", MemoryBytes: 7, Rates: map[string]float64{"k": 1e9}})
	e, err := parseHello("a", h)
	if err != nil {
		t.Fatal(err)
	}
	if e.Devices[0].MemoryBytes != math.MaxInt64 || e.Devices[1].MemoryBytes != 7 || e.Devices[1].Rates["k"] != 1e9 {
		t.Errorf("devices: %+v", e.Devices)
	}
	for i, r := range e.Resident {
		if r.IsCoordinator != (i == 1) || r.IsHelper != (i == 2) {
			t.Errorf("part %d: %+v", i, r)
		}
	}
}

func TestInvalidMessageEndsTheSession(t *testing.T) {
	_, a, g := running(t)
	corrupted := func(corrupt func(*internalv1.PartReport)) *internalv1.WorkerMessage {
		p := proof(g, "proof")
		corrupt(p)
		return reportMessage(p)
	}
	type R = internalv1.PartReport
	for name, c := range map[string]struct {
		message *internalv1.WorkerMessage
		want    fault.Code
	}{
		"a second hello":     {helloMessage(hello("a")), fault.CodeField},
		"too many devices":   {heartbeatMessage(&internalv1.Heartbeat{Devices: make([]*internalv1.DeviceState, maxDevices+1)}), fault.CodeTooBig},
		"too many parts":     {heartbeatMessage(&internalv1.Heartbeat{Devices: []*internalv1.DeviceState{{Waiting: make([]*internalv1.Fence, maxResident+1)}}}), fault.CodeTooBig},
		"a short job":        {corrupted(func(p *R) { p.Job = []byte{1} }), fault.CodeField},
		"an unknown outcome": {corrupted(func(p *R) { p.Outcome = 99 }), fault.CodeField},
		"a long code":        {corrupted(func(p *R) { p.Code = strings.Repeat("c", maxNameBytes+1) }), fault.CodeTooBig},
		"a long reason":      {corrupted(func(p *R) { p.Reason = strings.Repeat("r", maxReasonBytes+1) }), fault.CodeTooBig},
	} {
		_, err := a.Parse(c.message)
		wantCode(t, name, err, c.want)
	}
}

func TestHeartbeatIsAnswered(t *testing.T) {
	r, a, g := running(t)
	for _, reclaim := range []int64{0, r.clock.UnixMilli() + 60_000} {
		r.say(a, heartbeatMessage(&internalv1.Heartbeat{Sequence: 7, ReclaimMs: reclaim, Devices: []*internalv1.DeviceState{{Name: "a/0", Running: g.Fence}}}))
		if m := one(t, sent(r, a, renewals)); m.Heartbeat != 7 || fenceOf(one(t, m.Fences)) != fenceOf(g.Fence) {
			t.Errorf("renewal: %v", m)
		}
		if at := one(t, told[scheduler.Heartbeat](r)).ReclaimAt; at.IsZero() != (reclaim == 0) {
			t.Errorf("reclaimed at %v", at)
		}
	}
}

func TestJobIsTranslated(t *testing.T) {
	r := newRig(t)
	r.cfg.VariantVersion = func(fsm.VariantID) uint32 { return 3 }
	j := r.schedulerJob(&fsm.Job{Subscriptions: []fsm.Subscription{{Tenant: "gone", Status: fsm.WithdrawnByQuarantine}, {Tenant: "t", Status: fsm.Active}}})
	if j.Tenant != "t" || j.Level != 3 {
		t.Errorf("%+v", j)
	}
	if admissionCode("new") != fault.CodeOverload || failureCode("new") != fault.CodeInternal {
		t.Error("a code that is unknown here has no translation")
	}
}
