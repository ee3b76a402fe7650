package linesum

// Weights is the number of weights of each line.
const Weights = 4

// Word is the part of a checksum for one position in the lines, with one sum for each weight.
type Word [Weights]uint64

const (
	// lanes are the words of a vector.
	lanes = 8
	// BlockLines are added together, so Add is fastest for multiples of them.
	BlockLines = 16
)

// Sum is a checksum that is being computed. It belongs to one goroutine.
type Sum struct {
	words int
	// sums has the sums of each vector of a line, by weight. Those of even words precede those of odd words.
	sums [][Weights][lanes]uint64
}

// New returns the checksum of no lines, for lines of so many words.
func New(words int) *Sum {
	return &Sum{words: words, sums: make([][Weights][lanes]uint64, (words+lanes-1)/lanes)}
}

// lane is the place of a word's sum among those of its vector.
func lane(word int) int { return word%2*(lanes/2) + word%lanes/2 }

// Add adds consecutive lines, each with the next Weights weights.
func (s *Sum) Add(lines, weights []uint32) {
	for len(weights) > 0 {
		n := min(BlockLines, len(weights)/Weights)
		s.addBlock(lines[:n*s.words], weights[:n*Weights])
		lines, weights = lines[n*s.words:], weights[n*Weights:]
	}
}

func (s *Sum) addBlock(lines, weights []uint32) {
	for word := s.addVectors(lines, weights); word < s.words; word++ {
		var a, b, c, d uint64
		for at, w := word, weights; len(w) >= Weights; at, w = at+s.words, w[Weights:] {
			value := uint64(lines[at])
			a += value * uint64(w[0])
			b += value * uint64(w[1])
			c += value * uint64(w[2])
			d += value * uint64(w[3])
		}
		for k, sum := range (Word{a, b, c, d}) {
			s.sums[word/lanes][k][lane(word)] += sum
		}
	}
}

// AddTo adds the checksum to another, which has a Word for each word of a line.
func (s *Sum) AddTo(total []Word) {
	for word := range total {
		for k := range Weights {
			total[word][k] += s.sums[word/lanes][k][lane(word)]
		}
	}
}
