package capacity

import "fmt"

// A caller's feed, and each transfer between two workers, uses one connection.
const (
	// connectionBitsMax bounds the bits per second of a connection on any link, because one core encrypts it.
	connectionBitsMax = 8e9
	// cloudConnectionBits is what EC2 gives one connection outside a placement group.
	cloudConnectionBits = 5e9
)

// connectionBytes is the bytes a second of one connection on a link with so many bytes a second.
func connectionBytes(link float64) float64 { return min(link, connectionBitsMax/8) }

// linkNotes says when a stated speed is more than one connection may reach.
func (s *study) linkNotes() (notes []string) {
	between := 8 * s.statedLimits().SplitBytes
	if between > connectionBitsMax {
		notes = append(notes, fmt.Sprintf("One core encrypts a transfer between workers, so it is assumed to reach only %.0f Gbit/s.", connectionBitsMax/1e9))
	}
	if c := s.Circuit; between > cloudConnectionBits || c != nil && c.Attached && c.Link > cloudConnectionBits {
		notes = append(notes, fmt.Sprintf("Each transfer uses one connection, which a cloud may limit to %.0f Gbit/s. "+
			"State the measured speed of one connection, not that of the network card.", cloudConnectionBits/1e9))
	}
	return notes
}
