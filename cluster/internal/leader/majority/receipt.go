package majority

import (
	"context"
	"time"

	"rpp-node/cluster/state/fsm"
)

// jobWait is how long a voter waits for its state to have the job that it is asked about.
const jobWait = 5 * time.Second

// Receipt takes a ballot to its end in real time.
func (v Voter) Receipt(ctx context.Context, m *fsm.Machine, request ReceiptRequest, store func() error, verify func(*fsm.Job) error) (fsm.Receipt, error) {
	b, err := v.await(ctx, m, request)
	if err != nil {
		return fsm.Receipt{}, err
	}
	stored := make(chan error, 1)
	go func() { stored <- store() }()
	b.Verified(verify(b.Job))
	b.Stored(<-stored)
	return b.Receipt()
}

func (v Voter) await(ctx context.Context, m *fsm.Machine, request ReceiptRequest) (b *Ballot, err error) {
	ctx, cancel := context.WithTimeout(ctx, jobWait)
	defer cancel()
	events := m.SubscribeJob(request.Job)
	defer events.Close()
	for {
		if m.View(func(s *fsm.State) { b, err = v.Open(s, request) }); err == nil {
			return b, nil
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-events.C:
		}
	}
}
