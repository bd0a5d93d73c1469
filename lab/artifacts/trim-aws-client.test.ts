import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

import { expect, it, onTestFinished } from 'vitest'

import { trimAwsClient } from './trim-aws-client.ts'

const operation = (name: string, type: string): string => `package ec2

import (
\t"context"
\t"example.com/ec2/types"
)

// See also DeleteVpc.
func (c *Client) ${name}(ctx context.Context) types.${type} {
\treturn c.invoke(&serializeOp${name}{})
}

type ${name}APIClient interface {
\t${name}(context.Context) types.${type}
}

var _ ${name}APIClient = (*Client)(nil)
`

const FILES = {
  'ec2/go.mod': 'module example.com/ec2\n',
  'ec2/api_client.go': 'package ec2\n\nfunc (c *Client) invoke() { shared() }\n',
  'ec2/api_op_CreateVolume.go': operation('CreateVolume', 'Volume'),
  'ec2/api_op_DeleteVpc.go': operation('DeleteVpc', 'Vpc'),
  'ec2/serializers.go': `package ec2

import (
\t"fmt"
\tsmithytime "example.com/time"
)

type serializeOpCreateVolume struct{}

func (*serializeOpCreateVolume) ID() string { return fmt.Sprint() }

type serializeOpDeleteVpc struct{}

func (m *serializeOpDeleteVpc) ID() string { return smithytime.Format() }

func shared() {}

func init() {}
`,
  'ec2/types/types.go':
    'package types\n\ntype Tag struct{}\n\ntype Volume struct{ Tags []Tag }\n\ntype Vpc struct{}\n',
  'driver/cloud.go': 'package cloud\n\nfunc create() { client.CreateVolume(ctx) }\n',
  'driver/cloud_test.go': 'package cloud\n\nfunc remove() { client.DeleteVpc(ctx) }\n',
}

it('keeps the operations that are called and all that they need, and nothing else', async () => {
  const root = await mkdtemp(join(tmpdir(), 'zonefall-trim-'))
  onTestFinished(() => rm(root, { recursive: true }))
  for (const [file, code] of Object.entries(FILES)) {
    await mkdir(dirname(join(root, file)), { recursive: true })
    await writeFile(join(root, file), code)
  }
  await trimAwsClient(join(root, 'ec2'), join(root, 'copy'), [join(root, 'driver')])
  const lines = async (file: string): Promise<string[]> =>
    (await readFile(join(root, 'copy', file), 'utf8')).split(/\s*\n\s*/).filter(Boolean)

  expect(await lines('api_client.go')).toHaveLength(2)
  expect(await lines('api_op_CreateVolume.go')).toEqual([
    'package ec2',
    'import (',
    '"context"',
    '"example.com/ec2/types"',
    ')',
    'func (c *Client) CreateVolume(ctx context.Context) types.Volume {',
    'return c.invoke(&serializeOpCreateVolume{})',
    '}',
  ])
  expect((await lines('api_op_DeleteVpc.go')).join(' ')).toBe(
    'package ec2 import ( _ "context" _ "example.com/ec2/types" )',
  )
  expect((await lines('serializers.go')).slice(2)).toEqual([
    '"fmt"',
    '_ "example.com/time"',
    ')',
    'type serializeOpCreateVolume struct{}',
    'func (*serializeOpCreateVolume) ID() string { return fmt.Sprint() }',
    'func shared() {}',
    'func init() {}',
  ])
  expect(await lines('types/types.go')).toEqual([
    'package types',
    'type Tag struct{}',
    'type Volume struct{ Tags []Tag }',
  ])
})
