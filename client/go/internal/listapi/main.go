// Prints the public API of the Go package in a folder, one fact in each line: listapi FOLDER
//
// An addition leaves all lines as they are. The defaults are the assignments in the methods fillDefaults.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"log"
	"os"
	"sort"
	"strings"
)

func main() {
	isSource := func(file fs.FileInfo) bool { return !strings.HasSuffix(file.Name(), "_test.go") }
	packages, err := parser.ParseDir(token.NewFileSet(), os.Args[1], isSource, 0)
	if err != nil {
		log.Fatal(err)
	}
	var lines []string
	for name, parsed := range packages {
		lines = append(lines, "package "+name)
		for _, file := range parsed.Files {
			lines = append(lines, listDefaults(file)...)
			ast.FileExports(file)
			for _, declaration := range file.Decls {
				lines = append(lines, listDeclaration(declaration)...)
			}
		}
	}
	sort.Strings(lines)
	fmt.Println(strings.Join(lines, "\n"))
}

func listDefaults(file *ast.File) (lines []string) {
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.GenDecl:
			return false
		case *ast.FuncDecl:
			return node.Name.Name == "fillDefaults"
		case *ast.AssignStmt:
			if field, ok := node.Lhs[0].(*ast.SelectorExpr); ok && field.Sel.IsExported() {
				lines = append(lines, "default "+field.Sel.Name+" = "+show(node.Rhs[0]))
			}
		}
		return true
	})
	return lines
}

func listDeclaration(declaration ast.Decl) (lines []string) {
	switch declaration := declaration.(type) {
	case *ast.FuncDecl:
		name := declaration.Name.Name
		if declaration.Recv != nil {
			receiver := types.ExprString(declaration.Recv.List[0].Type)
			if !token.IsExported(strings.TrimPrefix(receiver, "*")) {
				return nil
			}
			name = "(" + receiver + ") " + name
		}
		return []string{"func " + name + strings.TrimPrefix(show(declaration.Type), "func")}
	case *ast.GenDecl:
		for _, spec := range declaration.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				lines = append(lines, listType(spec)...)
			case *ast.ValueSpec:
				lines = append(lines, listValues(declaration.Tok, spec)...)
			}
		}
	}
	return lines
}

func listType(spec *ast.TypeSpec) []string {
	structure, isStruct := spec.Type.(*ast.StructType)
	if !isStruct {
		return []string{"type " + spec.Name.Name + " " + show(spec.Type)}
	}
	lines := []string{"type " + spec.Name.Name + " struct"}
	for _, field := range structure.Fields.List {
		if len(field.Names) == 0 {
			lines = append(lines, "type "+spec.Name.Name+" embeds "+show(field.Type))
		}
		for _, name := range field.Names {
			lines = append(lines, "field "+spec.Name.Name+"."+name.Name+" "+show(field.Type))
		}
	}
	return lines
}

func listValues(kind token.Token, spec *ast.ValueSpec) (lines []string) {
	for i, name := range spec.Names {
		line := kind.String() + " " + name.Name
		if spec.Type != nil {
			line += " " + show(spec.Type)
		}
		if i < len(spec.Values) {
			line += " = " + show(spec.Values[i])
		}
		lines = append(lines, line)
	}
	return lines
}

// show leaves out the names of parameters, which no caller can use.
func show(expression ast.Expr) string {
	ast.Inspect(expression, func(node ast.Node) bool {
		if function, ok := node.(*ast.FuncType); ok {
			removeNames(function.Params)
			removeNames(function.Results)
		}
		return true
	})
	return types.ExprString(expression)
}

func removeNames(fields *ast.FieldList) {
	if fields == nil {
		return
	}
	var unnamed []*ast.Field
	for _, field := range fields.List {
		for i := 0; i == 0 || i < len(field.Names); i++ {
			unnamed = append(unnamed, &ast.Field{Type: field.Type})
		}
	}
	fields.List = unnamed
}
