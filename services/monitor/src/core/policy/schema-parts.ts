/** The parts from which the sections of the policy build their JSON Schemas. */
export const scalar = { type: ['string', 'number', 'boolean'] };
export const oneOrList = (item: object): object => ({ anyOf: [item, { type: 'array', items: item, minItems: 1 }] });
export const patterns = (description: string): object => ({
  type: 'object',
  description,
  minProperties: 1,
  additionalProperties: oneOrList(scalar),
});
export const text = (description: string): object => ({ type: 'string', minLength: 1, description });
export const flag = (description: string): object => ({ type: 'boolean', description });
export const on = patterns('Selects nodes by label, such as { "role": "db" }. A * stands for any text.');
