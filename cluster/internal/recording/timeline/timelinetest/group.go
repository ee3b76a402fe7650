package timelinetest

import (
	"fmt"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/recording/timeline"
)

// The size of the group. The coordinator steals the last shard of SlowRank.
const Participants, Shards, SlowRank = 16, 32, 6

// step is a name and the time for one shard.
type step struct {
	name string
	took time.Duration
}

// steps are the 53 steps of a tall hiding proof that grinds in every folding round.
func steps() []step {
	const ms = time.Millisecond
	list := []step{
		{"commit-trace", 400 * ms}, {"commit-lookup", 150 * ms}, {"evaluate", 120 * ms}, {"commit-quotient", 160 * ms},
		{"commit-random", 50 * ms}, {"open", 60 * ms}, {"reduce", 70 * ms},
	}
	for round := range 14 {
		list = append(list, step{"commit-fold", 40 * ms >> round}, step{"grind", ms}, step{"fold", 8 * ms >> round})
	}
	return append(list, step{"gather", ms}, step{"grind", 20 * ms}, step{"grind", 20 * ms}, step{"query", 5 * ms})
}

// journal returns the coordinator's entries, and how long the proof takes.
func journal(compared bool) (entries []*internalv1.JournalEntry, took time.Duration) {
	const prepare, pause = 150 * time.Millisecond, 2 * time.Millisecond
	list, owned := steps(), make([][]uint32, Participants)
	for shard := range uint32(Shards) {
		owned[shard*Participants/Shards] = append(owned[shard*Participants/Shards], shard)
	}
	stolen := owned[SlowRank][1]
	owned[0], owned[SlowRank] = append(owned[0], stolen), owned[SlowRank][:1]
	proof := len(list)
	if compared {
		list = slices.Concat(list, list)
	}
	took = prepare
	for i, s := range list {
		began := took
		for owner, shards := range owned {
			name, rank, at := s.name, owner, began
			if i >= proof {
				name, rank = "compare", (owner+1)%Participants
			}
			each := s.took * time.Duration(90+(7*rank+3*i)%20) / 100
			if rank == SlowRank && i < proof {
				each *= 3
			}
			size := len(shards)
			if i == 0 { // The first step asks for one shard at a time.
				size = 1
			}
			for request := range slices.Chunk(shards, size) {
				lasts := each*time.Duration(size) + pause
				for _, shard := range request {
					e := &internalv1.JournalEntry{Name: name, Conducted: true, Seat: uint32(rank), Shard: shard, AgoUs: uint64(at.Microseconds()), TookUs: uint64(lasts.Microseconds())}
					if i == 0 && shard == stolen {
						e.Moved = "stolen"
					}
					entries = append(entries, e)
				}
				at += lasts
			}
			took = max(took, at+pause)
		}
	}
	for _, e := range entries { // So far, AgoUs counts from the start.
		e.AgoUs = uint64(took.Microseconds()) - e.AgoUs
	}
	return entries, took
}

// Attempt records the leases and reports of one attempt of the group, and returns its end and the size of its journal.
// If the attempt is compared, the group computes every result a second time.
func Attempt(r *timeline.Recorder, began time.Time, compared bool) (end time.Time, entries int) {
	const fetch = 200 * time.Millisecond
	list, took := journal(compared)
	end = began.Add(fetch + took + 5*time.Millisecond)
	var participants []*internalv1.Seat
	var leases []*rppv1.Span
	for i := range Participants {
		participants = append(participants, &internalv1.Seat{Device: fmt.Sprintf("worker-%d/0", i+1)})
		leases = append(leases, r.Add(&rppv1.Span{Kind: timeline.Lease, Name: "help", Device: participants[i].Device, Reason: "helps worker-1/0"}, began, began))
	}
	leases[0].Name, leases[0].Reason = "conduct", "split over 16 devices: 32 shards, at most 2 on one device"
	for i, lease := range leases {
		outcome, journal := "helped", &internalv1.Journal{}
		if i == 0 {
			outcome, journal.Entries = "proved", list
		}
		timeline.End(lease, end, outcome)
		stages := map[string]float64{timeline.Fetch: fetch.Seconds() * 1e3, timeline.Wait: 1}
		r.Reported(lease, end, &internalv1.PartReport{WallMs: took.Seconds() * 1e3, StagesMs: stages, Journal: journal}, participants)
	}
	return end, len(list)
}
