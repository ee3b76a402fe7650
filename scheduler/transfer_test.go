package scheduler

import (
	"math"
	"slices"
	"testing"
	"time"
)

// relayFleet has idle workers a, b, … with fast links and these relay times.
func relayFleet(t *testing.T, relayTimes ...float64) *live {
	c := DefaultConfig()
	c.HoldOff, c.JoinGrace, c.TrustClaims, c.SplitBandwidth = 0, 0, true, 100e9/8
	l := emptyLive(t, c)
	for _, relayTime := range relayTimes {
		l.addRelay(relayTime)
	}
	return l
}

func (l *live) addRelay(relayTime float64) {
	e := helloOf(WorkerID(rune('a'+len(l.workers))), 2<<30)
	e.RelayTime = relayTime
	l.step(e)
}

// bulky takes 20 s on one device, and has a quotient of that size.
func bulky(quotientBytes uint64) JobAccepted {
	e := lengthy(1, "t")
	e.Job.Cells, e.Job.SplitProfile.WireBytes = 200e6, quotientBytes
	return e
}

func TestRelayTimeDecidesWhetherAJobIsSplit(t *testing.T) {
	for name, c := range map[string]struct {
		relayTimes    []float64
		quotientBytes uint64
		want          int
	}{
		"no report":                           {[]float64{0, 0, 0, 0}, 200e6, 4},
		"dearer than estimated":               {[]float64{100, 100, 100, 100}, 200e6, 1},
		"no report, and a large quotient":     {[]float64{0, 0, 0, 0}, 2e9, 1},
		"cheaper than estimated":              {[]float64{1, 1, 1, 1}, 2e9, 4},
		"only some workers report":            {[]float64{2, 0, 2, 0}, 200e6, 4},
		"the first helper would slow it down": {[]float64{2, 100, 2, 2, 2}, 200e6, 4},
	} {
		t.Run(name, func(t *testing.T) {
			l := relayFleet(t, c.relayTimes...)
			l.step(bulky(c.quotientBytes))
			l.wantMembers(1, c.want)
			l.pass(10 * time.Second)
			l.wantMembers(1, c.want)
		})
	}
}

func TestHeartbeatCorrectsTheRelayTime(t *testing.T) {
	l := relayFleet(t, 100, 100)
	for _, id := range []WorkerID{"a", "b"} {
		l.step(Heartbeat{Worker: id, RelayTime: 2})
	}
	l.pass(time.Second) // These heartbeats have no relay time.
	l.step(bulky(1e9))
	l.wantMembers(1, 2)
}

// The cores of a burstable machine become slower for proving and for relaying alike.
func TestRisenRelayTimeCountsOnlyBesideAMeasuredRate(t *testing.T) {
	for name, c := range map[string]struct {
		isMeasured bool
		want       int
	}{"a calibrated rate": {false, 2}, "a measured rate": {true, 1}} {
		t.Run(name, func(t *testing.T) {
			l, job := relayFleet(t, 2, 2), bulky(1e9)
			for _, d := range l.devices {
				if c.isMeasured {
					rate := l.rates.index(job.Job.RateKey)
					l.noteMeasurement(d, rate, d.cellTime(rate), time.Second)
				}
			}
			l.step(Heartbeat{Worker: "a", RelayTime: 100})
			reconnected := helloOf("b", 2<<30)
			reconnected.RelayTime = 100
			l.step(reconnected)
			l.step(job)
			l.wantMembers(1, c.want)
		})
	}
}

func TestHelperWhoseRelayTimeHasRisenIsLeftOut(t *testing.T) {
	l := relayFleet(t, 2, 2, 2, 2, 2)
	l.step(Heartbeat{Worker: "b", RelayTime: 100})
	l.step(Heartbeat{Worker: "b", RelayTime: math.NaN()})
	grants := l.step(bulky(200e6))
	if len(grants) != 4 || slices.ContainsFunc(grants, func(g Grant) bool { return g.Worker == "b" }) {
		t.Errorf("%+v", grants)
	}
}

func TestJoinPaysForAllItsTransfers(t *testing.T) {
	for name, c := range map[string]struct {
		relayTimes                  []float64
		witnessBytes, quotientBytes uint64
		after                       time.Duration
		want                        int
	}{
		"a cheap witness":                  {[]float64{2, 2}, 500e6, 0, 2 * time.Second, 2},
		"the helper receives slowly":       {[]float64{2, 40}, 500e6, 0, 2 * time.Second, 1},
		"sending slows the coordinator":    {[]float64{20, 2}, 500e6, 0, 2 * time.Second, 1},
		"an early join with a quotient":    {[]float64{15, 15}, 0, 200e6, 2 * time.Second, 2},
		"a late join without a quotient":   {[]float64{15, 15}, 0, 0, 11 * time.Second, 2},
		"a late join pays for all of that": {[]float64{15, 15}, 0, 200e6, 11 * time.Second, 1},
	} {
		t.Run(name, func(t *testing.T) {
			l, job := relayFleet(t, c.relayTimes[0]), bulky(c.quotientBytes)
			job.Job.InputBytes = c.witnessBytes
			job.Job.SplitProfile.Repeated, job.Job.SplitProfile.Extension = 0, 0
			l.step(job)
			l.pass(c.after)
			l.addRelay(c.relayTimes[1])
			l.wantMembers(1, c.want)
		})
	}
}

// A join is slower than the same group from the start, so a job that would be joined at once begins as a split.
func TestModestGainSplitsAJoinableProofFromTheStart(t *testing.T) {
	l, job := relayFleet(t, 2, 2), bulky(0)
	job.Job.SplitProfile.Repeated, job.Job.SplitProfile.Extension = 0.5, 0
	grants := l.step(job)
	if len(grants) != 2 || slices.ContainsFunc(grants, func(g Grant) bool { return g.Joins }) {
		t.Errorf("%+v", grants)
	}
}
