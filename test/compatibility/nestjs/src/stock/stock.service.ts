import { Injectable } from '@nestjs/common';
import { Limit } from '@common/item';

@Injectable()
export class StockService {
  private left: number = Limit.Start;

  take(amount: number): number {
    return (this.left -= amount);
  }
}
