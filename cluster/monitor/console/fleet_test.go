package console

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/recording/timeline"
)

// A larger simulated cluster, for the view of the fleet. It proves about fleetJobs jobs in the view's first period,
// and as many are unfinished. Its workers form teams, and each team begins a new round of work every roundTime.
const (
	fleetWorkers, fleetJobs = 200, 2000
	teamSize                = 4
	roundTime               = time.Minute
)

func fleetStatus(context.Context) (*rppv1.StatusResponse, error) {
	return crowdOf(fleetWorkers, fleetJobs), nil
}

// stageShares has each stage with its step in a split, and its share of a proof's time.
var stageShares = []struct {
	stage, step string
	share       float64
}{
	{"trace", "commit-trace", 0.38}, {"lookup", "commit-lookup", 0.12}, {"quotient", "evaluate", 0.22}, {"open", "open", 0.1},
	{"fold", "fold", 0.1}, {"query", "query", 0.05},
}

// round is what one team does in one roundTime.
type round struct {
	rng     *rand.Rand
	began   time.Time
	devices []*internalv1.Seat
	work    []*timeline.Work
	now     time.Time
}

func (r *round) finish(recorder *timeline.Recorder) {
	r.work = append(r.work, recorder.Work([32]byte(jobID(r.rng.Int64())), r.now))
}

// wholeJobs has a device prove one job after the other, with some pauses and a rare crash.
func (r *round) wholeJobs(device string) {
	end := r.began.Add(roundTime)
	for at := r.began; end.Sub(at) > 4*time.Second; {
		took := min(time.Duration(5+r.rng.IntN(28))*time.Second, end.Sub(at))
		lease := &rppv1.Span{Kind: timeline.Lease, Name: "prove", Device: device, Outcome: "proved"}
		report := &internalv1.PartReport{WallMs: took.Seconds() * 1e3, StagesMs: map[string]float64{}}
		for _, s := range stageShares {
			report.StagesMs[s.stage] = s.share * report.WallMs
		}
		switch chance := r.rng.IntN(200); {
		case chance == 0:
			lease.Outcome, report.StagesMs = "crashed", nil
		case chance < 5:
			lease.Reason = "stolen from another device"
		}
		var recorder timeline.Recorder
		recorder.Reported(recorder.Add(lease, at, at.Add(took)), at.Add(took), report, nil)
		r.finish(&recorder)
		at = at.Add(took + time.Duration(max(r.rng.IntN(24)-18, 0))*time.Second)
	}
}

// splitJob has the team share one proof. Its last device joins late, and steals shards.
func (r *round) splitJob() {
	var recorder timeline.Recorder
	took := roundTime - 2*time.Second
	end := r.began.Add(took)
	journal, left := &internalv1.Journal{}, float64(took.Microseconds())*0.97
	for i, s := range stageShares {
		length := s.share * float64(took.Microseconds())
		for rank := range uint32(teamSize) {
			e := &internalv1.JournalEntry{Name: s.step, Conducted: true, Seat: rank, Shard: rank, AgoUs: uint64(left), TookUs: uint64(length * (0.8 + r.rng.Float64()/5))}
			if i == 0 && rank == teamSize-1 {
				e.AgoUs, e.TookUs, e.Moved = uint64(left-length/2), uint64(length/2), "stolen"
			}
			journal.Entries = append(journal.Entries, e)
		}
		left -= length
	}
	for rank, at := range r.devices {
		lease := &rppv1.Span{Kind: timeline.Lease, Name: "help", Device: at.Device, Outcome: "helped"}
		report := &internalv1.PartReport{WallMs: took.Seconds() * 1e3, Journal: &internalv1.Journal{}}
		if rank == 0 {
			lease.Name, lease.Outcome, report.Journal = "conduct", "proved", journal
		} else if rank == teamSize-1 {
			report.WallMs *= 0.82
		}
		recorder.Reported(recorder.Add(lease, end.Add(-time.Duration(report.WallMs*1e6)), end), end, report, r.devices)
	}
	r.finish(&recorder)
}

// activityOf simulates GetActivity for a number of workers. The same period always has the same work.
func activityOf(workers int) func(context.Context, *rppv1.GetActivityRequest) (*rppv1.GetActivityResponse, error) {
	return func(_ context.Context, req *rppv1.GetActivityRequest) (*rppv1.GetActivityResponse, error) {
		until, window := time.Now(), time.Duration(req.WindowMs)*time.Millisecond
		if req.UntilMs != 0 {
			until = time.UnixMilli(req.UntilMs)
		}
		var work []*timeline.Work
		for team := range workers / teamSize {
			var devices []*internalv1.Seat
			for i := range teamSize {
				devices = append(devices, &internalv1.Seat{Device: fmt.Sprintf("worker-%d/0", team*teamSize+i+1)})
			}
			offset := time.Duration(team*37%60) * time.Second
			for at := until.Add(-window - roundTime).Truncate(roundTime).Add(offset); at.Before(until); at = at.Add(roundTime) {
				r := &round{rng: rand.New(rand.NewPCG(uint64(at.Unix()), uint64(team))), began: at, devices: devices, now: until}
				if r.rng.IntN(4) == 0 {
					r.splitJob()
				} else {
					for _, rank := range devices {
						r.wholeJobs(rank.Device)
					}
				}
				work = append(work, r.work...)
			}
		}
		resp := timeline.NewStream(time.Unix(0, 0)).Recent(until, work).Lanes(until, window, req.Devices)
		for _, lane := range resp.Lanes {
			for _, run := range lane.Runs {
				run.Circuit = []string{"keccak", "fibonacci"}[run.Job[0]%2]
				run.Tenants = []string{fmt.Sprint("tenant-", run.Job[0]%7)}
			}
		}
		return resp, nil
	}
}
