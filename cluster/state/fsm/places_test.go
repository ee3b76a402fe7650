package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"rpp-node/cluster/fault"
)

// submitLarge returns the submission of a job that occupies the given number of places.
func submitLarge(i int, tenant string, places int) *SubmitJob {
	c := submit(i, tenant, fmt.Sprint(i))
	c.Spec = append(slices.Clone(c.Spec), make([]byte, (places-1)*placeBytes)...)
	return c
}

func TestOrdinaryJobsOccupyOnePlace(t *testing.T) {
	l := newLab()
	l.accept(t, submit(0, "a", "k"), releaseOf(job(0)))
	if places := l.s.placesOf(largestJob(l.s.jobs[job(0)])); places != 1 {
		t.Errorf("a consensus job occupies %d places", places)
	}
}

func TestLargeJobsAreForgottenSooner(t *testing.T) {
	for version, want := range map[uint32]int{FetchesVersion - 1: 10, FetchesVersion: 3} {
		l := labOf(version)
		l.configure(t, 30, dayMS)
		for i := range 10 {
			c := submitLarge(i, "a", 10)
			l.accept(t, c, &FailJob{Job: JobIDOf(c.Spec), Code: fault.CodeLost})
		}
		if len(l.s.jobs) != want {
			t.Errorf("log version %d keeps %d jobs, want %d", version, len(l.s.jobs), want)
		}
	}
}

func TestLargeJobsDisplaceTheirOwnTenantFirst(t *testing.T) {
	l := newLab()
	l.configure(t, 30, dayMS)
	l.failed(t, "a", 0, 1, 2, 3, 4)
	for i := 10; i < 20; i++ {
		c := submitLarge(i, "b", 10)
		l.accept(t, c, &FailJob{Job: JobIDOf(c.Spec), Code: fault.CodeLost})
	}
	l.wantRemembered(t, "beside another tenant's large jobs", 0, 1, 2, 3, 4)
}

// Whatever a tenant does to its records, their size stays within the places, and other tenants can still submit.
func TestOneTenantCannotOutgrowThePlaces(t *testing.T) {
	const limit = 200
	longKey := func(i int) string { return fmt.Sprintf("%0*d", maxIDBytes, i) }
	for name, next := range map[string]func(i int) []Command{
		"specs":         func(i int) []Command { return []Command{submitLarge(i, "a", 5)} },
		"subscriptions": func(i int) []Command { return []Command{submit(i/maxTenantSubscriptions, "a", longKey(i))} },
		"endings": func(i int) []Command {
			i /= maxPastEndings
			return []Command{submit(i, "a", longKey(i)), &FailJob{Job: job(i), Code: fault.CodeLost, Reason: strings.Repeat("r", maxReasonBytes)}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab()
			l.configure(t, limit, dayMS)
			for i := range limit * maxTenantSubscriptions {
				for _, c := range next(i) {
					if err := l.do(c).Err; err != nil && !fault.Is(err, fault.CodeStorageQuota) {
						t.Fatal(err)
					}
				}
			}
			bytes := 0
			for _, j := range l.s.jobs {
				bytes += j.variableBytes()
			}
			if bytes > limit*placeBytes || bytes < limit*placeBytes/2 {
				t.Errorf("the records have %d bytes in %d places", bytes, limit)
			}
			l.accept(t, submit(limit*maxTenantSubscriptions, "b", "k"))
			if err := CheckInvariants(l.s); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestManyPinnedJobsOccupyPlaces(t *testing.T) {
	l := newLab()
	l.configure(t, 100, dayMS)
	for i := range pinsWithoutPlace {
		l.s.pin(numbered[JobID](i+1), 1)
	}
	if err := l.s.checkPlace("a"); err != nil {
		t.Fatal(err)
	}
	for i := range 100 / placesPerPin {
		l.s.pin(numbered[JobID](pinsWithoutPlace+i+1), 1)
	}
	if err := l.s.checkPlace("a"); !fault.Is(err, fault.CodeStorageQuota) {
		t.Errorf("with all places pinned: %v", err)
	}
}
