import { PreflightError } from '../../base/model/errors.ts'

/** How a user names a database that runs. */
export type Reference = { readonly namespace: string } & (
  | { readonly name: string }
  | { readonly selector: string }
)

/** @throws PreflightError unless the text is `NAMESPACE/NAME` or `NAMESPACE/SELECTOR` */
export function parseReference(text: string): Reference {
  const [, namespace, rest] = /^([a-z0-9][-a-z0-9]{0,62})\/([\w!][-\w./+=!,() ]*)$/.exec(text) ?? []
  if (namespace === undefined || rest === undefined) {
    throw new PreflightError(`${JSON.stringify(text)} does not name a running database.`, {
      hint: 'Write NAMESPACE/NAME as survey prints it, or NAMESPACE/SELECTOR: shop/orders, shop/app=orders.',
    })
  }
  return /^[-\w.+]+$/.test(rest) ? { namespace, name: rest } : { namespace, selector: rest }
}
