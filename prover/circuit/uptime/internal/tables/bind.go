package tables

import (
	"slices"

	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Bind makes all digests from the rows, and the public values.
func (s *Assignment) Bind() {
	s.Messages = nil
	for i := range s.Rows {
		if r := &s.Rows[i]; r.Heartbeat != nil {
			r.Anchor = s.Say(uint64(i), gadget.Anchor, slices.Concat(r.Header[:], s.chain(), r.Time[:]))
		}
	}
	root := s.Input.Timetoke
	for i := range s.Windows {
		w := &s.Windows[i]
		w.Before, w.After = root, root
		if w.Used != 0 {
			s.bindWindow(i)
		}
		root = w.After
	}
	s.Publish()
}

func (s *Assignment) chain() []field.Elem {
	chain := gadget.LimbsOfU64(s.Input.Chain)
	return chain[:]
}

func (s *Assignment) bindWindow(i int) {
	at := i * s.Size.Rows
	first, last := &s.Rows[at], &s.Rows[at+s.Size.Rows-1]
	w, in := &s.Windows[i], &s.Input.Windows[i]
	w.Address, w.Key, w.Start, w.End = first.Header, first.Key, first.Hours(), last.Hours()
	record := func(id uint64, r *Row) gadget.Digest {
		return s.Say(id, gadget.TimetokeLeaf, slices.Concat(first.Header[:], r.Time[:], []field.Elem{r.Balance}))
	}
	w.Old, w.New = record(s.Size.OldRecord(at), first), record(s.Size.NewRecord(at), last)
	w.After = tree.RootOf(uint64(in.Place), w.New, in.Path[:])
}

// Publish makes the public values from what the windows say.
func (s *Assignment) Publish() {
	last := &s.Windows[len(s.Windows)-1]
	common := slices.Concat(s.chain(), []field.Elem{gadget.Field.FromUint(uint64(s.Input.Epoch))},
		s.Input.Accumulator[:], s.Windows[0].Before[:], last.After[:])
	if !s.Size.Batch() {
		hours := gadget.Field.Sub(last.End, last.Start)
		s.Publics = slices.Concat(common, last.Address[:], last.Key[:], []field.Elem{last.Start, last.End, hours})
		return
	}
	var entries []field.Elem
	for i := range s.Windows {
		w := &s.Windows[i]
		entry := make([]field.Elem, entryLen)
		copy(entry, w.Address[:])
		copy(entry[gadget.DigestLen:], w.Key[:])
		entry[2*gadget.DigestLen], entry[2*gadget.DigestLen+1] = w.Start, w.End
		entries = append(entries, entry...)
	}
	list := s.Say(s.Size.List(), Windows, entries)
	s.Publics = slices.Concat(common, list[:])
}

// Say adds a message to those of Sponge and returns its digest.
func (s *Assignment) Say(id uint64, d gadget.Domain, elems []field.Elem) gadget.Digest {
	s.Messages = append(s.Messages, gadget.NewMessage(id, d, elems))
	return gadget.Hash(d, elems)
}
