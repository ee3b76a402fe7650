package backup

import (
	"bytes"
	"context"
	"io"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// Draft is a backup whose state has been read, but whose other files have not.
type Draft struct {
	// Unreadable is set if the cluster runs a later release. The backup then consists of the state alone.
	Unreadable error
	// TakenMS is the time of the state, by the cluster's clock. It is 0 if the state is unreadable.
	TakenMS int64
	// LeftOut counts the proofs that only a backup with all proofs would contain.
	LeftOut int
	// Stale is set if the state is one voter's copy.
	Stale *Stale

	header raft.BackupHeader
	// decoded is nil if the state is unreadable, and undecoded has its bytes then. A state has only one encoding, so
	// the draft need not keep the bytes of a state that it has decoded.
	decoded   *fsm.State
	undecoded []byte
	items     []*Item
	fetch     func(context.Context, *Item) ([]byte, error) // returns no bytes for an unavailable item
}

// Written describes a backup that has been written.
type Written struct {
	Digest  fsm.Digest
	Bytes   int64 // the size of the file
	Items   []*Item
	Omitted []*Item // deleted meanwhile, or on none of the voters that were asked
}

func contentsOf(allProofs bool) raft.Contents {
	if allProofs {
		return raft.AllFiles
	}
	return raft.NeededFiles
}

// plan chooses the files that follow the state, and announces them. The voter has written the same
// announcement, so that its audit record has the digest of the file.
func (d *Draft) plan(s *fsm.State, contents raft.Contents) {
	all := inventoryOf(s)
	d.items = all.wanted(contents)
	d.LeftOut = CountProofs(all.items) - CountProofs(d.items)
	d.decoded, d.TakenMS = s, s.NowMS()
	if contents == raft.NeededFiles && len(d.items) == 0 {
		contents = raft.Unannounced
	}
	d.header.Contents = contents
}

// Write reads the other files, and writes the backup. If it fails, no check accepts what it has written to w.
func (d *Draft) Write(ctx context.Context, w io.Writer, progress Progress) (*Written, error) {
	return d.write(w, progress, func(item *Item) ([]byte, error) { return d.fetch(ctx, item) })
}

// WriteState writes the part of the backup that precedes the other files, and returns its digest.
func (d *Draft) WriteState(w io.Writer) (fsm.Digest, error) {
	if d.decoded == nil {
		return raft.WriteBackup(w, d.header, bytes.NewReader(d.undecoded))
	}
	return raft.WriteBackup(w, d.header, d.decoded.Snapshot())
}

// write gets each item from fetch, which returns no bytes for an unavailable item.
func (d *Draft) write(w io.Writer, progress Progress, fetch func(*Item) ([]byte, error)) (*Written, error) {
	digest, err := d.WriteState(w)
	if err != nil {
		return nil, err
	}
	out := &Written{Digest: digest, Bytes: d.header.EncodedBytes()}
	if d.header.Contents == raft.Unannounced {
		return out, nil
	}
	section, err := NewWriter(w)
	if err != nil {
		return nil, err
	}
	out.Bytes += sectionHeadBytes + trailerBytes
	done, total := int64(0), totalBytes(d.items)
	for _, item := range d.items {
		progress.tell("writing", done, total)
		done += item.Bytes
		b, err := fetch(item)
		if err != nil {
			return nil, err
		}
		if b == nil {
			out.Omitted = append(out.Omitted, item)
			continue
		}
		if err := section.Add(b); err != nil {
			return nil, err
		}
		out.Items = append(out.Items, item)
		out.Bytes += recordHeadBytes + int64(len(b))
	}
	out.Digest = digestOf(out.Digest, len(out.Omitted))
	return out, section.Close()
}
