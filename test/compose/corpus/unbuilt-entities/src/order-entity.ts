export class Order {
  total = 0;
}
