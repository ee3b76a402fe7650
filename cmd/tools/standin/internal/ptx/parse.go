package ptx

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A kind is a PTX type, such as u32.
type kind struct {
	bits   int // 1 for a predicate
	signed bool
}

var (
	predicate = kind{bits: 1}
	word      = kind{bits: 32}
)

// c returns the name of the type in kernel.h.
func (k kind) c() string {
	if k.signed {
		return fmt.Sprint("s", k.bits)
	}
	return fmt.Sprint("u", k.bits)
}

var kinds = func() map[string]kind {
	all := map[string]kind{"pred": predicate}
	for bits := 8; bits <= 64; bits *= 2 {
		for _, letter := range []string{"b", "u", "s"} {
			all[letter+strconv.Itoa(bits)] = kind{bits, letter == "s"}
		}
	}
	return all
}()

// A symbol is a register, or a variable in memory.
type symbol struct {
	c     string // the C variable of a register, or the C expression for the address of a variable
	space string // "reg", "sreg" for a special register, or the state space of a variable
	bits  int    // of a register
	bytes int    // of a variable; 0 for dynamic shared memory
	align int
}

// An operand is a symbol, a number, an address in brackets, a vector in braces, or a label.
type operand struct {
	*symbol
	number  uint64 // the value, or the offset from the symbol
	address bool
	vector  []operand
	label   string
}

// An instruction is a statement of a kernel. A label has no operation.
type instruction struct {
	line      int
	label     string
	guard     *symbol
	negated   bool
	operation string // such as mul.hi.u32
	operands  []operand
}

// A kernel is an entry of a module.
type kernel struct {
	name       string
	parameters []int // their sizes in bytes
	maxThreads int
	exact      bool // a block must have exactly maxThreads threads
	locals     []string
	body       []instruction
}

// parser reads a module.
type parser struct {
	*scanner
	scopes  []map[string]*symbol // the innermost scope is the last
	symbols int                  // makes C names unique
	globals []string             // C declarations
	kernels []*kernel
}

func parse(s *scanner) *parser {
	p := &parser{scanner: s, scopes: []map[string]*symbol{{}}}
	for _, name := range []string{"tid", "ntid", "ctaid", "nctaid"} {
		for i, axis := range "xyz" {
			p.declare(fmt.Sprintf("%%%s.%c", name, axis), &symbol{c: fmt.Sprintf("t->%s[%d]", name, i), space: "sreg", bits: 32})
		}
	}
	for p.peek() != "" {
		switch directive := p.next(); directive {
		case ".version", ".target":
			p.next()
		case ".address_size":
			p.expect("64")
		case ".visible", ".extern":
		case ".const", ".global", ".shared":
			p.variable(directive[1:], &p.globals)
		case ".entry":
			p.kernel()
		default:
			p.refuse("unknown directive %q", directive)
		}
	}
	return p
}

func (p *parser) declare(name string, s *symbol) {
	scope := p.scopes[len(p.scopes)-1]
	if scope[name] != nil {
		p.refuse("%s is declared twice", name)
	}
	scope[name] = s
}

func (p *parser) lookup(name string) *symbol {
	for _, scope := range slices.Backward(p.scopes) {
		if s := scope[name]; s != nil {
			return s
		}
	}
	p.refuse("%s is not declared", name)
	return nil
}

func (p *parser) fresh() string {
	p.symbols++
	return "v" + strconv.Itoa(p.symbols)
}

func (p *parser) kind() kind {
	name := p.next()
	k, ok := kinds[strings.TrimPrefix(name, ".")]
	if !ok {
		p.refuse("unknown type %q", name)
	}
	return k
}

// layout reads the alignment, type, name and length of a variable, and declares the variable.
func (p *parser) layout(space string) (*symbol, kind) {
	s := &symbol{space: space}
	if p.accept(".align") {
		s.align = p.size()
	}
	k := p.kind()
	if space == "param" && p.accept(".ptr") {
		if p.accept(".global"); p.accept(".align") {
			p.size()
		}
	}
	p.declare(p.next(), s)
	s.bytes, s.align = k.bits/8, max(s.align, k.bits/8)
	if p.accept("[") {
		if space == "shared" && p.accept("]") {
			s.bytes = 0
			return s, k
		}
		s.bytes *= p.size()
		p.expect("]")
	}
	return s, k
}

// variable reads a variable, and appends its C declaration to a list.
func (p *parser) variable(space string, declarations *[]string) {
	s, k := p.layout(space)
	var values []string
	if value := func() { values = append(values, fmt.Sprintf("%dul", p.number())) }; p.accept("=") {
		if p.accept("{") {
			p.list("}", value)
		} else {
			value()
		}
	}
	p.expect(";")
	name := p.fresh()
	s.c = "(u64)" + name
	array := fmt.Sprintf("%s %s[%d] __attribute__((aligned(%d)))", k.c(), name, s.bytes*8/k.bits, s.align)
	switch space {
	case "shared":
		s.c = name // Each kernel that uses the variable gives it an offset.
	case "local":
		*declarations = append(*declarations, fmt.Sprintf("%s; __builtin_memset(%s, POISON_BYTE, %d);", array, name, s.bytes))
	case "const":
		array = "const " + array
		fallthrough
	default:
		*declarations = append(*declarations, fmt.Sprintf("static %s = {%s};", array, strings.Join(values, ",")))
	}
}

func (p *parser) kernel() {
	k := &kernel{name: p.next(), maxThreads: 1024}
	p.scopes = append(p.scopes, map[string]*symbol{})
	p.expect("(")
	p.list(")", func() {
		p.expect(".param")
		s, _ := p.layout("param")
		s.c = fmt.Sprintf("(u64)t->args[%d]", len(k.parameters))
		k.parameters = append(k.parameters, s.bytes)
	})
	for !p.accept("{") {
		switch directive := p.next(); directive {
		case ".maxntid", ".reqntid":
			for k.maxThreads, k.exact = p.size(), directive == ".reqntid"; p.accept(","); {
				k.maxThreads *= p.size()
			}
		case ".minnctapersm", ".maxnreg":
			p.size()
		default:
			p.refuse("unknown directive %q", directive)
		}
	}
	p.block(k)
	p.scopes = p.scopes[:1]
	p.kernels = append(p.kernels, k)
}

// block reads statements up to the closing brace.
func (p *parser) block(k *kernel) {
	p.scopes = append(p.scopes, map[string]*symbol{})
	for !p.accept("}") {
		switch first := p.next(); {
		case first == "{":
			p.block(k)
		case first == ";":
		case first == ".reg":
			p.registers()
		case first == ".shared" || first == ".local":
			p.variable(first[1:], &k.locals)
		case first == ".pragma":
			p.list(";", func() { p.next() })
		case p.accept(":"):
			k.body = append(k.body, instruction{line: p.line, label: first})
		default:
			k.body = append(k.body, p.instruction(first))
		}
	}
	p.scopes = p.scopes[:len(p.scopes)-1]
}

func (p *parser) registers() {
	bits := p.kind().bits
	p.list(";", func() {
		name := p.next()
		if !p.accept("<") {
			p.declare(name, &symbol{c: p.fresh(), space: "reg", bits: bits})
			return
		}
		for i := range p.size() {
			p.declare(name+strconv.Itoa(i), &symbol{c: p.fresh(), space: "reg", bits: bits})
		}
		p.expect(">")
	})
}

func (p *parser) instruction(first string) instruction {
	in := instruction{line: p.line, operation: first}
	if first == "@" {
		in.negated = p.accept("!")
		in.guard, in.operation = p.lookup(p.next()), p.next()
	}
	p.list(";", func() {
		if strings.HasPrefix(in.operation, "bra") {
			in.operands = append(in.operands, operand{label: p.next()})
		} else {
			in.operands = append(in.operands, p.operand())
		}
	})
	return in
}

func (p *parser) operand() (o operand) {
	switch first := p.peek(); {
	case p.accept("["):
		o = p.operand()
		o.address = true
		p.expect("]")
	case p.accept("{"):
		p.list("}", func() { o.vector = append(o.vector, p.operand()) })
	case p.accept("_"):
		o.label = first // The result is dropped.
	case first == "" || strings.ContainsAny(first[:1], "-0123456789"):
		o.number = p.number()
	default:
		if o.symbol = p.lookup(p.next()); p.accept("+") {
			o.number = p.number()
		}
	}
	return o
}
