package share

// A Pool is an amount of a resource. Its last part is only for parties that hold little, so a
// party with modest needs is served even while others hold all that they can.
type Pool struct {
	Size     int64
	Reserved int64 // of Size; only for the privileged
	Spare    int64 // of the rest; only for parties that hold at most an eighth of it

	used int64
	held map[string]int64 // only parties that hold something
}

// Privileged is the party that may use all of a Pool.
const Privileged = ""

// modestCount is how many parties it takes, at least, to fill the spare part.
const modestCount = 8

// Fits reports whether a party could take n more.
func (p *Pool) Fits(party string, n int64) bool {
	limit := p.Size
	if party != Privileged {
		limit -= p.Reserved
		if p.held[party]+n > max(p.Spare/modestCount, 1) {
			limit -= p.Spare
		}
	}
	return p.used+n <= limit
}

// Take gives a party n more, if that fits.
func (p *Pool) Take(party string, n int64) bool {
	if !p.Fits(party, n) {
		return false
	}
	p.add(party, n)
	return true
}

// Release gives back what a party has taken.
func (p *Pool) Release(party string, n int64) { p.add(party, -n) }

func (p *Pool) add(party string, n int64) {
	if p.held == nil {
		p.held = map[string]int64{}
	}
	p.used += n
	if p.held[party] += n; p.held[party] == 0 {
		delete(p.held, party)
	}
}

// Held is how much a party holds.
func (p *Pool) Held(party string) int64 { return p.held[party] }

// Used is how much all parties hold together.
func (p *Pool) Used() int64 { return p.used }
