package bytehash

// A kernel is the code that computes SHA-256 or BLAKE3 for a batch.
type kernel uint8

const (
	library kernel = iota // one message after another
	sha256Vector
	sha256Extension // SHA-NI
	blake3Vector
	blake3Wide // AVX-512
)

// wideBatch is the number of messages that blake3Wide hashes at once.
const wideBatch = 2 * Batch

// batch is the number of messages that the kernel hashes at once.
func (k kernel) batch() int {
	if k == blake3Wide {
		return wideBatch
	}
	return Batch
}

func (k kernel) isBLAKE3() bool { return k == blake3Vector || k == blake3Wide }

// chains holds one chaining value for each message of a batch. They have the form of digests, so
// the words of SHA-256 have their bytes reversed.
type chains [wideBatch * digestWords]uint32

// chunkBlocks is the length of a chunk of BLAKE3. No call of a kernel crosses the end of a chunk,
// with either hash.
const chunkBlocks = 16

// pitch is the distance between the gathered blocks of two messages. It leaves space for gather,
// which writes a whole block from any word of a block on.
const pitch = 2 * blockWords

// A group hashes a batch of messages of the same length. After setUp, it can hash one batch after
// another: reset the position, write the messages in any pieces, and call finish.
type group struct {
	kernel kernel
	words  int // the length of a message, at least 1
	position
	// chain holds the chaining values if at least one block is compressed, and the digests after finish.
	chain chains
	// block holds the incomplete block of each message, followed by zeros.
	block [wideBatch * pitch]uint32

	sha256Padding
	blake3Tree
}

// position says how much of each message a group has been given.
type position struct {
	blocks int // that are compressed
	held   int // the words in group.block
}

func (g *group) setUp(k kernel, words int) {
	g.kernel, g.words = k, words
	if !k.isBLAKE3() {
		g.sha256Padding.set(words)
	}
}

// write appends words to each message; those of message i begin at rows[i·stride]. Whole blocks are
// compressed where they lie, and the rest is gathered first.
func (g *group) write(rows []uint32, stride, words int) {
	for words > 0 {
		var taken int
		if g.held == 0 && words >= blockWords {
			blocks := min(words/blockWords, chunkBlocks-g.blocks%chunkBlocks)
			g.compress(rows, stride, blocks)
			taken = blocks * blockWords
		} else {
			taken = min(words, blockWords-g.held)
			g.kernel.gather(g.block[g.held:], rows, stride, taken)
			if g.held += taken; g.held == blockWords {
				g.held = 0
				g.compress(g.block[:], pitch, 1)
			}
		}
		rows, words = rows[taken:], words-taken
	}
}

// finish ends the messages, all of whose words are written.
func (g *group) finish() {
	if g.kernel.isBLAKE3() {
		g.finishBLAKE3()
	} else {
		g.write(g.suffix[:], 0, g.suffixWords)
	}
}

// compress takes the next blocks of each message, which belong to one chunk.
func (g *group) compress(rows []uint32, stride, blocks int) {
	if g.kernel.isBLAKE3() {
		g.blocksBLAKE3(rows, stride, blocks)
	} else {
		g.blocksSHA256(rows, stride, blocks)
	}
	g.blocks += blocks
}

// repeated returns the same chaining value for each message.
func repeated(value [digestWords]uint32) (c chains) {
	for i := range c {
		c[i] = value[i%digestWords]
	}
	return c
}
