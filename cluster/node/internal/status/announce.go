package status

import (
	"context"
	"errors"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
)

// Describe returns the encoded description that a worker sends in its reports, for when gossip does not reach the
// leader. It returns nil on a voter.
func (loc *Local) Describe(h health.Health) []byte {
	if loc.Self.Role != identity.Worker {
		return nil
	}
	m, meta := loc.description(h), loc.Meta(h.Level)
	m.KeysReady, m.KeysWanted, m.Weight = uint32(meta.KeysReady), uint32(meta.KeysWanted), float64(meta.Weight)
	m.Reasons, m.Findings = nil, nil // the report carries them separately
	b, _ := proto.Marshal(m)         // on error, the leader only shows less about this worker
	return b
}

// description returns this node's description of itself.
func (loc *Local) description(h health.Health) *rppv1.Member {
	m := &rppv1.Member{Version: loc.Self.Version, CertificateEndMs: loc.Keeper.NotAfter().UnixMilli(), Machine: loc.Devices.Machine()}
	health.SetMember(m, h.Report())
	m.Fault = health.DescribeFault(loc.Tasks.Err())
	if s, err := loc.Stores.Data.Space(); err == nil {
		m.DiskFreeBytes = s.FreeBytes
	}
	for _, i := range loc.Devices.Infos() {
		m.Devices = append(m.Devices, &rppv1.Device{Name: i.Name, Kind: i.Kind, Threads: uint32(i.Threads), MemoryBytes: uint64(i.MemoryBytes)})
	}
	return m
}

// Announce publishes this node's metadata and description by gossip periodically, until ctx is done.
func (loc *Local) Announce(ctx context.Context) {
	for {
		h := loc.Health()
		if err := loc.Gossip.SetMeta(loc.Meta(h.Level)); err != nil {
			loc.Self.Log.Warn("failed to publish the node's gossip metadata", "error", err)
		}
		if b, err := proto.Marshal(loc.description(h)); err == nil {
			if err := loc.Gossip.SetStatus(b); err != nil {
				loc.Self.Log.Warn("failed to publish the node's gossip status", "error", err)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-loc.Tasks.Next(statusPause):
		}
	}
}

// AnnounceFault tells the other nodes by gossip that this node stops, and why. It does not use the disk, and works
// for a node that has failed to start.
func AnnounceFault(ctx context.Context, s *self.Self, g *gossip.Gossip, fault error) error {
	description, err := proto.Marshal(&rppv1.Member{Version: s.Version, Fault: health.DescribeFault(fault)})
	if err != nil {
		return err
	}
	if err := errors.Join(g.SetMeta(BaseMeta(s, health.Unhealthy)), g.SetStatus(description)); err != nil {
		return err
	}
	joining, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	var joins sync.WaitGroup
	for _, seed := range s.Membership().Seeds { // All at once, so that a seed that is down does not use up the time.
		joins.Go(func() { _ = g.Join(joining, []string{seed}) })
	}
	joins.Wait()
	return g.Fail(ctx)
}

// BaseMeta returns the gossip metadata of a node before its devices and keys are known.
func BaseMeta(s *self.Self, level health.Level) gossip.Meta {
	m := gossip.Meta{ID: gossip.ID(s.ID), Role: gossip.Worker, Health: gossip.Health(level), Command: fsm.CommandVersion, APIAddress: s.APIAddress, Build: s.Version}
	if s.Role == identity.Voter {
		m.Role = gossip.Voter
	}
	return m
}

// Meta returns this node's gossip metadata, which reaches every node within seconds.
func (loc *Local) Meta(level health.Level) gossip.Meta {
	m := BaseMeta(loc.Self, level)
	for _, i := range loc.Devices.Infos() {
		m.Devices++
		if !i.IsExtraSlot { // the slots of a GPU share their threads
			m.Threads += uint16(i.Threads)
		}
		m.BestDevice = max(m.BestDevice, deviceKind(i.Kind))
	}
	m.Weight = uint32(m.Threads) * 100
	for _, k := range loc.View.Keys() {
		m.KeysWanted++
		if loc.Keys.Holds(k) {
			m.KeysReady++
		}
	}
	return m
}

func deviceKind(kind string) gossip.DeviceKind {
	switch kind, _, _ = strings.Cut(kind, ":"); kind {
	case "cuda":
		return gossip.CUDA
	case "opencl":
		return gossip.OpenCL
	case "cpu-avx512":
		return gossip.AVX512
	case "cpu-avx2":
		return gossip.AVX2
	}
	return gossip.Portable
}
